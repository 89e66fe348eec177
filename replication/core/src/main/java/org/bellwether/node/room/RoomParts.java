package org.bellwether.node.room;

import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.checksums.Divergence;
import org.bellwether.node.checksums.TableRepair;
import org.bellwether.node.integrity.PeerIntegrity;
import org.bellwether.node.log.LogWriter;
import org.bellwether.node.snapshots.Checkpointer;
import org.bellwether.node.snapshots.SnapshotFetch;
import org.bellwether.node.snapshots.TableFlusher;
import org.bellwether.storage.SnapshotStorage;

/// The parts of a node with which [DiskRoom] works.
///
/// @param dropped tells the rest of the node that a placeholder has replaced the tables
public record RoomParts(SnapshotStorage storage, LogWriter logWriter, BackgroundThread background,
        TableFlusher flusher, Checkpointer checkpointer, SnapshotFetch fetch, TableRepair repair,
        PeerIntegrity integrity, Divergence divergence, Runnable dropped) {}
