package org.bellwether.node.waits;

import java.util.Comparator;
import java.util.TreeSet;

/// The calls that wait for one [Source].
final class KeyQueue {
    private static final Comparator<QueuedCall> BY_OFFER = Comparator
            .comparingLong(call -> call.reservation().number());

    final Source source;
    /// The calls without an offer, oldest first.
    final TreeSet<QueuedCall> waiting = new TreeSet<>();
    /// The calls with an offer from this source that are not running yet, in the order of the
    /// offers. An overdue offer is left out until it is accepted.
    final TreeSet<QueuedCall> offered = new TreeSet<>(BY_OFFER);
    /// Elements that the offered and the running calls may take.
    long reserved;
    /// The part of them whose pops are executed, and not applied yet.
    long popped;
    /// The calls that name this source, in any state.
    int users;

    KeyQueue(Source source) {
        this.source = source;
    }

    boolean hasOlderThan(QueuedCall call) {
        return !waiting.isEmpty() && waiting.first().compareTo(call) < 0;
    }
}
