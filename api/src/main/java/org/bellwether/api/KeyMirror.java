package org.bellwether.api;

import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/// A read-only copy of the keys with a prefix, which follows their changes; see
/// [BlockingClient#mirror(String)]. It suits configuration and flags: reads never wait or fail, but
/// each change copies the map. Any number of threads may share it.
///
/// It always shows the keys of one revision, with whole values. It leaves out collections, and keys
/// whose name or value is not UTF-8. A key that expires stays until the cluster has removed it.
///
/// While the cluster is unavailable or refuses its requests, the mirror keeps its keys and tries
/// again, and its [#staleness] grows. If it has missed changes, or the cluster was restored, it loads
/// all keys again, and shows the old ones until it has them.
public final class KeyMirror implements AutoCloseable {
    private final MirrorUpdater updater;
    private final KeyWatch watch;

    KeyMirror(MirrorUpdater updater) {
        this.updater = updater;
        this.watch = updater.start();
    }

    /// Returns the value of a key; empty if the mirror lacks it. Two calls can see different
    /// revisions, so use a [#snapshot] for keys that belong together.
    ///
    /// @param key the whole key, with the prefix
    public Optional<String> get(String key) {
        return Optional.ofNullable(snapshot().get(key));
    }

    /// Returns all keys with their values, without copying them. This map never changes.
    public SortedMap<String, String> snapshot() {
        return updater.state().keys();
    }

    /// Returns the revision that the mirror shows. Once it has reached the revision of a write, later
    /// calls see that write.
    public Revision revision() {
        return updater.state().revision();
    }

    /// Returns an upper bound of how old the keys are: the mirror has every write that was
    /// acknowledged longer ago. It is the time since the start of the last linearizable read that the
    /// mirror has caught up with, by [System#nanoTime], so it needs no synchronized clocks.
    ///
    /// On a healthy cluster it is up to about a second, although changes arrive at once.
    public Duration staleness() {
        long confirmedNanos = updater.state().confirmedNanos();
        return Duration.ofNanos(System.nanoTime() - confirmedNanos);
    }

    /// Returns a future that completes when this mirror is closed. It fails if the mirror cannot
    /// continue, because its client is closed.
    public CompletableFuture<Void> ended() {
        return watch.ended();
    }

    /// Ends the updates. The mirror keeps its last keys. The listener may still be running.
    @Override
    public void close() {
        watch.close();
    }
}
