/// The commands that work on the directory of a stopped node: check, backup, restore and recovery.
@NullMarked
package org.bellwether.server.offline;

import org.jspecify.annotations.NullMarked;
