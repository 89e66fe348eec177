package org.bellwether.archive.importing.live;

import java.util.function.Consumer;
import org.bellwether.archive.importing.ImportState.StreamPosition;
import org.bellwether.archive.importing.commands.ImportedCommand;
import org.bellwether.archive.importing.copy.ShardFeed;

/// All keys of a shard, checked and waiting in a spool.
///
/// @param feed   has the changes since
/// @param loader passes on the commands that create the keys, without the source
record ShardCopy(ShardFeed feed, StreamPosition position, long keys,
        Consumer<Consumer<ImportedCommand>> loader) {}
