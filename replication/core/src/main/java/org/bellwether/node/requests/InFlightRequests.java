package org.bellwether.node.requests;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bellwether.api.Ack;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// The table of callers whose writes may take effect, whatever this node does next. It alone
/// decides when such a caller stops waiting and gets *unknown* (ADR 30). Used on the loop only.
///
/// | a write is in flight as part of | it is answered when |
/// |---|---|
/// | an entry that this node has appended | that entry is applied |
/// | a message that this node has forwarded | the leader replies |
/// | a claim for a blocking pop | the leader replies |
///
/// A row holds all callers of an entry or a message, so a pipeline costs no lookup for each write.
/// A caller may send its next request while it is answered.
public final class InFlightRequests {
    private static final String LEADER_IS_LATE = "the leader did not answer in time";

    private final ClusterConfig config;
    private final Limits limits;
    /// In log order.
    private final Deque<AppendedEntry> entries = new ArrayDeque<>();
    private final Map<Long, SentForward> forwards = new LinkedHashMap<>();
    private final Map<RequestId.BlockedPop, PopClaim> claims = new LinkedHashMap<>();
    private long appendedWork;
    /// The clock of the claims, on which a pause of this process counts as one tick.
    private long ticks;

    /// Why a node cannot answer the callers of the entries that it has appended.
    public enum EntryDoubt {
        DEPOSED("this node lost leadership before a majority confirmed the write"),

        LEADS_AGAIN("this node leads again, and the write was not confirmed before"),

        HANDED_OVER_UNSYNCED(
                "this node handed leadership over before its disk confirmed the write"),

        WRONG_TABLES("this node's tables are not the majority's");

        private final String why;

        EntryDoubt(String why) {
            this.why = why;
        }
    }

    private final class PopClaim {
        final KnownLeader leader;
        final Consumer<Outcome> caller;
        final long startTick = ticks;
        long endTick = ticks + config.ticks(Limits.WAIT_LEADER_TIMEOUT) + electionTicks();

        PopClaim(KnownLeader leader, Consumer<Outcome> caller) {
            this.leader = leader;
            this.caller = caller;
        }
    }

    public InFlightRequests(ClusterConfig config, Limits limits) {
        this.config = config;
        this.limits = limits;
    }

    // Requests enter, and leave with their true outcomes.

    public void addEntry(AppendedEntry entry) {
        entries.addLast(entry);
        appendedWork += entry.work();
    }

    /// Returns the entries that are not applied yet, in log order.
    public Iterable<AppendedEntry> entries() {
        return entries;
    }

    public int entryCount() {
        return entries.size();
    }

    /// Returns the sum of [AppendedEntry#work].
    public long appendedWork() {
        return appendedWork;
    }

    /// Removes the entry that was applied; returns null if no caller waits for it. The callers of
    /// other entries up to its index get *unknown*, because those were truncated.
    public @Nullable AppendedEntry takeApplied(Position at) {
        while (!entries.isEmpty() && entries.getFirst().at().index() <= at.index()) {
            var entry = removeFirstEntry();
            if (entry.at().equals(at)) return entry;
            PendingCall.answerAll(entry.callers(),
                    new Outcome.Unknown("another node leads, and it did not confirm the write"));
        }
        return null;
    }

    private AppendedEntry removeFirstEntry() {
        var entry = entries.removeFirst();
        appendedWork -= entry.work();
        return entry;
    }

    public void addForward(SentForward forward) {
        forwards.put(forward.id, forward);
    }

    public boolean hasForwards() {
        return !forwards.isEmpty();
    }

    /// Returns null if no caller of that message waits any more.
    public @Nullable SentForward forward(long id) {
        return forwards.get(id);
    }

    public void removeIfAnswered(SentForward forward) {
        for (var caller : forward.callers) {
            if (!caller.isAnswered()) return;
        }
        forwards.remove(forward.id);
        forward.onSettled.run();
    }

    /// @param caller must call [#removeClaim] when it gets an outcome, from here or elsewhere
    public void addClaim(RequestId.BlockedPop id, KnownLeader leader, Consumer<Outcome> caller) {
        claims.put(id, new PopClaim(leader, caller));
    }

    public boolean hasClaims() {
        return !claims.isEmpty();
    }

    public void removeClaim(RequestId.BlockedPop id) {
        claims.remove(id);
    }

    // Deadlines.

    /// See [PendingCall#postpone].
    public void postponeWrites(long nanos) {
        for (var entry : entries)
            PendingCall.postpone(entry.callers(), nanos);
        for (var forward : forwards.values())
            PendingCall.postpone(forward.callers, nanos);
    }

    /// Gives a busy leader more time for the claims that it has.
    public void postponeClaims(KnownLeader busy, long nanos) {
        long more = Math.ceilDiv(nanos, config.tick().toNanos());
        int ticksMax = config.ticks(Duration.ofMillis(limits.timeoutMillisMax()))
                + electionTicks();
        for (var claim : claims.values()) {
            if (claim.leader.equals(busy))
                claim.endTick = Math.min(claim.endTick + more, claim.startTick + ticksMax);
        }
    }

    /// Shortens the wait for claims at former leaders. One that handed over answers soon, or never.
    public void limitFormerClaims(KnownLeader current) {
        for (var claim : claims.values()) {
            if (!claim.leader.equals(current))
                claim.endTick = Math.min(claim.endTick, ticks + electionTicks());
        }
    }

    private int electionTicks() {
        return config.ticks(config.electionTimeout());
    }

    // Events that make outcomes unknown.

    /// Called at each tick.
    public void expireClaims() {
        ticks++;
        giveUpClaims(claim -> ticks >= claim.endTick, LEADER_IS_LATE);
    }

    /// The entries stay, because their other callers may still have time.
    public void expireEntries(long nowNanos) {
        for (var entry : entries) {
            for (var caller : entry.callers()) {
                if (caller.isAnswered() || !caller.isOverdue(nowNanos)) continue;
                caller.answer(new Outcome.Unknown(caller.ack == Ack.LEADER
                        ? "the leader's disk did not confirm the write in time"
                        : "no majority confirmed the write in time"));
            }
        }
    }

    public void expireForwards(long nowNanos) {
        var late = new Outcome.Unknown(LEADER_IS_LATE);
        for (var forward : List.copyOf(forwards.values())) {
            PendingCall.expire(forward.callers, nowNanos, late);
            removeIfAnswered(forward);
        }
    }

    /// Replies from this peer may be lost.
    public void linkClosed(NodeId peer) {
        giveUpForwards(forward -> forward.leader.node().equals(peer),
                "the link to the leader closed after the write was forwarded");
        giveUpClaims(claim -> claim.leader.node().equals(peer),
                "the link to the leader closed while it took an element");
    }

    /// Stops waiting for former leaders that do not answer, because later writes wait for their
    /// replies. A former leader that handed over does answer, once it has applied its last entries.
    ///
    /// @param term    of the current leader
    /// @param silence time since the last message from a node
    public void giveUpFormerLeaders(long term, Function<NodeId, Duration> silence, long nowNanos) {
        var timeout = config.electionTimeout();
        giveUpForwards(forward -> {
            if (forward.leader.term() == term) return false;
            if (forward.newLeaderNanos == null) forward.newLeaderNanos = nowNanos;
            return nowNanos - forward.newLeaderNanos > timeout.toNanos()
                    || silence.apply(forward.leader.node()).compareTo(timeout) > 0;
        }, "the leader was replaced before it answered");
    }

    /// Another leader may commit or truncate the appended entries.
    public void entriesInDoubt(EntryDoubt doubt) {
        giveUpEntries(doubt.why);
    }

    /// The node stops.
    public void close(String why) {
        giveUpEntries(why);
        giveUpForwards(_ -> true, why);
        giveUpClaims(_ -> true, why);
    }

    private void giveUpEntries(String why) {
        while (!entries.isEmpty())
            PendingCall.answerAll(removeFirstEntry().callers(), new Outcome.Unknown(why));
    }

    private void giveUpForwards(Predicate<SentForward> which, String why) {
        for (var forward : List.copyOf(forwards.values())) {
            if (!which.test(forward)) continue;
            PendingCall.answerAll(forward.callers, new Outcome.Unknown(why));
            removeIfAnswered(forward);
        }
    }

    private void giveUpClaims(Predicate<PopClaim> which, String why) {
        if (claims.isEmpty()) return;
        for (var claim : claims.values().stream().filter(which).toList())
            claim.caller.accept(new Outcome.Unknown(why));
    }
}
