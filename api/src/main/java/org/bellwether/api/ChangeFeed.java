package org.bellwether.api;

import java.util.function.Consumer;

/// The changes that this node applies.
///
/// *Threads.* Everything is called on the node's event loop.
/// *Order.* The order of the log. Every node reports the same changes in the same order, as soon as it has applied
/// them. Changes that are applied while there is no follower are not reported.
public interface ChangeFeed {
    /// Adds a follower. It gets all changes from this moment on.
    void follow(Follower follower);

    /// Removes a follower. If it was not added before, nothing happens.
    void unfollow(Follower follower);

    /// Returns how many keys this node has removed since its start because they had expired.
    long expiredKeys();

    /// Whether this node may have reported the current change before: it applies entries again after
    /// a restart or a repair. Valid only within the methods of a [Follower].
    boolean isReplaying();

    /// Tells the listener the cluster's settings now, and whenever they change: before the changes of
    /// the next log entry are collected. It may add and remove followers.
    void followSettings(Consumer<? super Settings> listener);

    /// Receives changes. It must not write to the store from these methods. If one of them throws, the node stops.
    interface Follower {
        /// One key of database 0 was changed. A key that holds a collection counts as absent.
        void changed(KeyChange change);

        /// Whether this follower uses [#changed]. If none does, the node need not keep each value
        /// until it is reported. The answer must stay the same.
        ///
        /// The events of a large write can arrive after its reply. A follower that reads no values then gets [#jumped] at once too.
        default boolean readsValues() {
            return true;
        }

        /// A key of any type and in any database was changed. This includes the changes that [#changed] reports.
        default void happened(KeyEvent event) {}

        /// An absent key was created. This comes before the event of the command.
        default void created(int database, Bytes key) {}

        /// All keys of one database were deleted, or exchanged with those of another one. For database 0, [#cleared] or
        /// [#jumped] is called too.
        default void replaced(int database, Revision at) {}

        /// All keys were deleted at once.
        void cleared(Revision at);

        /// A snapshot replaced the stored data. The individual changes up to this revision are not reported.
        void jumped(Revision to);
    }
}
