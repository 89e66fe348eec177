/// The tables as a whole: start, checkpoints, snapshots, backups, comparison and repair.
@NullMarked
package org.bellwether.node.state;

import org.jspecify.annotations.NullMarked;
