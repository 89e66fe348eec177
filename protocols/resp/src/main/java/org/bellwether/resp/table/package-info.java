/// Builds the table of all commands that a connection serves.
@NullMarked
package org.bellwether.resp.table;

import org.jspecify.annotations.NullMarked;
