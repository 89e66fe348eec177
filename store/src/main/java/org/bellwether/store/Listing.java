package org.bellwether.store;

import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Versioned;
import org.bellwether.api.Result;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Revision;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The keys of one node that start with a prefix, and their values, at one moment, to read them in pages while writes continue.
/// It contains only the keys of database 0 that have a plain value.
///
/// *Threads.* Called on the node's event loop, like the store. Close it soon: an open listing keeps all replaced
/// values. The node closes it too if it is not used for a while, or if more recent listings need its place.
public interface Listing extends AutoCloseable {
    /// Returns the store's revision at the moment of the listing.
    Revision revision();

    /// Reads one page. A page also ends after some megabytes of rows, even if the reader wants more.
    ///
    /// @param from first key of the page, whether it exists or not; it starts with the prefix
    void read(Bytes from, Duration timeout, Reader reader);

    /// Answers a read from the moment of this listing.
    ///
    /// @param read   of keys that start with the prefix
    /// @param render called on a background thread with the page, perhaps even after `failed`
    /// @param done   called on the event loop with what `render` has returned
    /// @param failed called there instead
    default <T> void read(RangeRead read, Duration timeout,
            Function<Result.Range, ? extends T> render, Consumer<? super T> done,
            Consumer<? super Outcome> failed) {
        failed.accept(
                new Outcome.Overloaded(Outcome.Busy.NOT_READY, "this listing reads no ranges"));
    }

    /// Reads keys of all types, in any database, from the moment of this listing.
    ///
    /// @param reply called on the event loop, as for [KeyValueStore#read]
    default void scan(Read.ScanDatabase scan, Duration timeout, Consumer<? super Outcome> reply) {
        reply.accept(new Outcome.Overloaded(Outcome.Busy.NOT_READY, "this listing has no scans"));
    }

    /// Whether this listing can still be read.
    boolean isOpen();

    /// A running [#read] fails. Closing twice has no effect.
    @Override
    void close();

    /// Receives the keys of one page.
    interface Reader {
        /// Receives the next key, in order. Called on a background thread, perhaps even after [#failed].
        ///
        /// @return whether to continue
        boolean accept(Bytes key, Versioned value);

        /// Like [#accept], for a key with a large value, which exceeds [Limits#valueBytesMax]. A
        /// [Read.Get] returns that value. Readers that do not override this method skip such keys.
        default boolean acceptLong(Bytes key, Result.Described value) {
            return true;
        }

        /// Called on the event loop after the last key of the page.
        ///
        /// @param next where the next page starts; null if there are no more keys
        void done(@Nullable Bytes next);

        /// Called on the event loop instead of [#done], with the reason.
        void failed(String why);
    }
}
