/// Makes room for a snapshot that does not fit beside the tables and the log. Start reading at
/// [DiskRoom].
@NullMarked
package org.bellwether.node.room;

import org.jspecify.annotations.NullMarked;
