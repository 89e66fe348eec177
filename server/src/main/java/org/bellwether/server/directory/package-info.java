/// The data directory of a node: its layout, its small files, and how it is created and opened.
@NullMarked
package org.bellwether.server.directory;

import org.jspecify.annotations.NullMarked;
