package org.bellwether.contract;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Bytes;
import org.bellwether.api.Item;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.jspecify.annotations.Nullable;

/// The keys of one node that start with a prefix, and their values, at one moment, to read them in pages while writes continue.
///
/// *Threads.* Called on the node's event loop, like the store. Close it soon: an open listing keeps all replaced
/// values. The node closes it too if it is not used for minutes. If another needs its place, it does so after seconds,
/// or at once if the listing is [parked][#park].
public interface Listing extends AutoCloseable {
    /// Returns the store's revision at the moment of the listing.
    Revision revision();

    /// Answers a read from the moment of this listing.
    ///
    /// @param read   of keys that start with the prefix
    /// @param render called on a background thread with the page, perhaps even after `failed`
    /// @param done   called on the event loop with what `render` has returned
    /// @param failed called there instead
    <T> void read(RangeRead read, Duration timeout,
            Function<Result.Range, ? extends T> render, Consumer<? super T> done,
            Consumer<? super Outcome> failed);

    /// Lets [#read] return collections too, as items without a value.
    void includeCollections();

    /// Reads a part of a string, so that a large one is never in memory as a whole.
    ///
    /// @param done gets null if the key is not as the item describes it
    void readValue(Slice slice, Duration timeout, Consumer<? super @Nullable Bytes> done,
            Consumer<? super Outcome> failed);

    /// A part of the value of an item, which need not have the bytes.
    record Slice(Item item, int from, int to) {}

    /// Reads keys of all types, in any database, from the moment of this listing.
    ///
    /// @param reply called on the event loop, as for [KeyValueStore#read]
    void scan(Read.ScanDatabase scan, Duration timeout, Consumer<? super Outcome> reply);

    /// Says that no request uses this listing until its next read, which may never come.
    ///
    /// @param client   the listings of the client that has parked most are closed first
    /// @param isPaging whether the client has come back before, and has further pages to read
    void park(Object client, boolean isPaging);

    /// Whether this listing can still be read.
    boolean isOpen();

    /// A running [#read] fails. Closing twice has no effect.
    @Override
    void close();
}
