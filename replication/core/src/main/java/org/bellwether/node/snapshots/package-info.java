/// Makes the copies of the tables that take the place of log entries: checkpoints on this node,
/// snapshots for peers, and backups for clients.
@NullMarked
package org.bellwether.node.snapshots;

import org.jspecify.annotations.NullMarked;
