package org.bellwether.node;

import java.util.function.Consumer;
import org.bellwether.log.LogStore;
import org.bellwether.node.checksums.WrongTablesArchive;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.Platform;
import org.bellwether.transport.Transport;

/// Everything that a [Node] is built from. The server uses Netty's loop, a disk thread, a segmented
/// log in a directory, and sockets. The simulation uses the same log on a faulty disk, virtual time
/// and a faulty network.
///
/// @param onHalt      called once, on the loop, when the node had to stop: a failed disk,
///                    corrupt data, or a broken invariant. The node sends nothing more, and
///                    the process should end
/// @param wrongTables keeps tables that turned out to be wrong
/// @param replaceable parts that tests replace
public record NodeParts(NodeSettings settings, Platform platform, LogStore log, LocalState state,
        Transport transport, Consumer<? super Throwable> onHalt, WrongTablesArchive wrongTables,
        ReplaceableParts replaceable) {}
