package org.bellwether.node.watches;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyRange;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.machine.Machine;
import org.bellwether.machine.keyspace.HistoryExtent;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.requests.PendingRead;
import org.jspecify.annotations.Nullable;

/// Answers each [ChangesRead] from the history in this node's tables (ADR 27).
///
/// A read holds no changes while it waits: a new change only makes it *ready*, and it then reads the
/// history like a read that has just arrived. So a write never waits for a watcher, and a watcher that
/// stops asking costs nothing. Each turn of the loop serves only a few.
public final class Watches {
    private static final int TURN_READS_MAX = 64;
    private static final Duration BEGIN_TIMEOUT = Duration.ofSeconds(5);

    private final Machine machine;
    private final Loop loop;
    private final NodeContext context;
    private final Host host;
    private final HistoryReader history;
    private final WatchIndex<Watcher> waiting = new WatchIndex<>();
    private final Deque<Watcher> ready = new ArrayDeque<>();
    /// Reads whose history has yet to begin, by its prefix.
    private final Map<Bytes, List<Watcher>> beginning = new LinkedHashMap<>();
    private int size;
    /// No waiting read has missed a change up to this revision, or in a page before this one.
    private Revision seenRevision = Revision.NONE;
    private long unseenPage;
    private List<HistoryExtent.Kept> seenKept = List.of();
    private boolean isScheduled;

    /// The parts of the node that a watch needs.
    ///
    /// @param whyNotReady returns null if the node is in touch with a leader
    public record Host(Supplier<KeyValueStore> store, Supplier<@Nullable String> whyNotReady,
            int readsMax) {}

    private static final class Watcher {
        final PendingRead caller;
        final KeyRange range;
        @Nullable
        HistoryPosition after;

        Watcher(ChangesRead read, PendingRead caller) {
            this.caller = caller;
            this.range = read.range();
            this.after = read.after();
        }
    }

    public Watches(Machine machine, Loop loop, NodeContext context, Host host) {
        this.machine = machine;
        this.loop = loop;
        this.context = context;
        this.host = host;
        this.history = new HistoryReader(machine);
    }

    public void add(ChangesRead read, PendingRead caller) {
        if (size >= host.readsMax) {
            caller.answer(new Outcome.Overloaded(Busy.FULL, size + " watches are waiting"));
            return;
        }
        size++;
        ready.addLast(new Watcher(read, caller));
        scheduleTurn();
    }

    public void entriesApplied() {
        if (!waiting.isEmpty() || !beginning.isEmpty()) scheduleTurn();
    }

    /// Called before the next entry is applied to other tables.
    public void tablesReplaced() {
        history.forget();
        waiting.takeIf(_ -> true, this::wake);
        scheduleTurn();
    }

    private void scheduleTurn() {
        if (isScheduled) return;
        isScheduled = true;
        loop.schedule(Duration.ZERO, () -> context.guard(() -> {
            isScheduled = false;
            serve();
        }));
    }

    private void serve() {
        long readBytesMax = history.readBytes() + Limits.TURN_READ_BYTES;
        boolean hasSeenAll = wakeForNewPages(readBytesMax);
        wakeBegun();
        for (int i = 0; i < TURN_READS_MAX && !ready.isEmpty()
                && (i == 0 || history.readBytes() < readBytesMax); i++)
            serve(ready.removeFirst());
        if (!hasSeenAll || !ready.isEmpty()) scheduleTurn();
    }

    /// @return whether it has got to the last page
    private boolean wakeForNewPages(long readBytesMax) {
        var extent = machine.catalog().history();
        if (!extent.kept().equals(seenKept) || extent.goneThrough().compareTo(seenRevision) > 0
                || unseenPage < extent.firstPage())
            waiting.takeIf(_ -> true, this::wake);
        seenKept = extent.kept();
        for (; !waiting.isEmpty() && unseenPage < extent.nextPage(); unseenPage++) {
            if (history.readBytes() >= readBytesMax) return false;
            for (var event : history.eventsOf(unseenPage))
                waiting.takeFor(event.key(), this::wake);
        }
        unseenPage = extent.nextPage();
        seenRevision = machine.revision();
        return true;
    }

    private void wake(Watcher watcher) {
        watcher.after = Objects.requireNonNull(watcher.after)
                .max(HistoryPosition.after(seenRevision));
        ready.addLast(watcher);
    }

    private void wakeBegun() {
        var extent = machine.catalog().history();
        beginning.entrySet().removeIf(
                each -> extent.completeAfter(KeyRange.withPrefix(each.getKey())) != null
                        && ready.addAll(each.getValue()));
    }

    private void serve(Watcher watcher) {
        if (!context.tablesAreTrusted()) {
            answer(watcher, context.notReady());
            return;
        }
        var oldest = machine.catalog().history().completeAfter(watcher.range);
        var now = HistoryPosition.after(machine.revision());
        var after = watcher.after;
        if (oldest == null) {
            begin(watcher);
        } else if (after == null) {
            answer(watcher, new Result.Changes(List.of(), now));
        } else if (after.compareTo(HistoryPosition.after(oldest)) < 0) {
            answer(watcher, new Outcome.Refused(new Refusal.Compacted(oldest)));
        } else {
            var changes = history.read(watcher.range, after);
            if (!changes.events().isEmpty() || changes.through().compareTo(now) < 0)
                answer(watcher, changes);
            else
                await(watcher, changes);
        }
    }

    /// A node that has lost the leader would report silence for ever.
    private void await(Watcher watcher, Result.Changes none) {
        if (!watcher.caller.isOverdue(loop.nanoTime())) {
            watcher.after = none.through();
            waiting.add(watcher.range, watcher);
        } else if (host.whyNotReady.get() == null) {
            answer(watcher, none);
        } else {
            answer(watcher, context.notReady());
        }
    }

    private void begin(Watcher watcher) {
        var settings = machine.catalog().settings();
        var prefix = machine.catalog().history().prefixFor(watcher.range, settings);
        if (prefix == null) {
            answer(watcher, new Outcome.Refused(HistoryExtent.forbiddenBy(settings)));
            return;
        }
        var watchers = beginning.computeIfAbsent(prefix, _ -> new ArrayList<>());
        watchers.add(watcher);
        if (watchers.size() > 1) return;
        host.store.get().write(new KeepHistory(watcher.range), BEGIN_TIMEOUT, outcome -> {
            if (!(outcome instanceof Outcome.Applied)) failBeginning(prefix, outcome);
        });
    }

    private void failBeginning(Bytes prefix, Outcome outcome) {
        var forReads = outcome instanceof Outcome.Unknown || outcome instanceof Outcome.NotLeader
                ? notBegun()
                : outcome;
        for (var watcher : Objects.requireNonNullElse(beginning.remove(prefix), List.<Watcher>of()))
            answer(watcher, forReads);
    }

    private static Outcome notBegun() {
        return new Outcome.Overloaded(Busy.NO_LEADER, "the history has not begun in time");
    }

    private void answer(Watcher watcher, Result.Changes changes) {
        answer(watcher, new Outcome.Applied(changes, machine.revision()));
    }

    private void answer(Watcher watcher, Outcome outcome) {
        size--;
        watcher.caller.answer(outcome);
    }

    public void onHeartbeat(long nowNanos) {
        waiting.takeIf(watcher -> watcher.caller.isOverdue(nowNanos), this::wake);
        if (!ready.isEmpty()) scheduleTurn();
        for (var each : List.copyOf(beginning.entrySet())) {
            if (each.getValue().getFirst().caller.isOverdue(nowNanos))
                failBeginning(each.getKey(), notBegun());
        }
    }

    public void answerAll(Outcome outcome) {
        waiting.takeIf(_ -> true, ready::add);
        beginning.values().forEach(ready::addAll);
        beginning.clear();
        var all = List.copyOf(ready);
        ready.clear();
        all.forEach(watcher -> answer(watcher, outcome));
    }
}
