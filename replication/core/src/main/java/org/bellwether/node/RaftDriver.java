package org.bellwether.node;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.LostEntriesException;
import org.bellwether.api.NodeId;
import org.bellwether.log.LogStore;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.node.config.NodeSettings;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.log.LogWriter;
import org.bellwether.node.loop.Loop;
import org.bellwether.node.membership.ClusterMonitor;
import org.bellwether.node.reads.Reads;
import org.bellwether.node.state.StateMaintenance;
import org.bellwether.node.writes.Writes;
import org.bellwether.raft.Effects;
import org.bellwether.raft.Envelope;
import org.bellwether.raft.Event;
import org.bellwether.raft.Message;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.bellwether.raft.Synced;
import org.bellwether.storage.RowStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.Transport;

/// Gives events to the consensus core, and performs the [Effects] of each in their
/// prescribed order.
///
/// Writes and linearizable reads first collect until the end of the loop turn: the writes become one log entry, the
/// reads share one ticket. All messages of a turn leave together at its end.
final class RaftDriver implements LogWriter.Owner {
    /// How often this node tries to tell a leader what it has lost, at intervals of a heartbeat.
    private static final int REPORTS_MAX = 10;

    private final Raft core;
    private final Loop loop;
    private final Duration heartbeat;
    private final RowStorage storage;
    private final Transport transport;
    private final NodeContext context;
    private final LogWriter logWriter;
    private final EntryApplier applier;
    private final Writes writes;
    private final Reads reads;
    private final TermChanges terms;
    private final ClusterMonitor cluster;
    private final StateMaintenance maintenance;
    private final LeaderStrain strain;
    private final int appendsInFlightMax;
    /// Of the entries in memory, while memory is short.
    private final long backlogBytesMax;
    /// They arrived while too many entries waited to be applied.
    private final Deque<ReceivedAppend> postponed = new ArrayDeque<>();
    private boolean turnScheduled;
    private long heldIndex;
    private boolean announcementScheduled;
    private boolean hasRoomToLead = true;
    /// The leader has lost entries, so this node is about to halt, and the core takes no more events.
    private boolean isHalting;

    private record ReceivedAppend(NodeId from, Message append) {}

    RaftDriver(Raft core, NodeSettings settings, Loop loop, Storage storage, Transport transport,
            NodeContext context, LogWriter logWriter,
            EntryApplier applier, Writes writes, Reads reads, TermChanges terms,
            ClusterMonitor cluster, StateMaintenance maintenance) {
        this.core = core;
        this.loop = loop;
        this.appendsInFlightMax = settings.limits().appendsInFlightMax();
        this.backlogBytesMax = settings.limits().windowBytesMax() + MemoryBudget.SMALL_WORK_BYTES;
        this.heartbeat = settings.cluster().heartbeat();
        this.storage = storage;
        this.transport = transport;
        this.context = context;
        this.logWriter = logWriter;
        this.applier = applier;
        this.writes = writes;
        this.reads = reads;
        this.terms = terms;
        this.cluster = cluster;
        this.maintenance = maintenance;
        this.strain = new LeaderStrain(settings, context, transport);
    }

    Raft raft() {
        return core;
    }

    LeaderStrain strain() {
        return strain;
    }

    void handle(Event event) {
        if (isHalting) return;
        if (event instanceof Event.Transfer) writes.beforeTransfer(core);
        long began = loop.nanoTime();
        Effects effects;
        try {
            effects = core.handle(event);
        } catch (LostEntriesException lost) {
            if (!(event instanceof Event.Received(var leader, var _))) throw lost;
            isHalting = true;
            reportAndHalt(leader, lost, REPORTS_MAX);
            return;
        }
        reads.afterEvent(core, began);
        perform(effects);
        if (writes.isWaiting()) scheduleTurn();
        writes.progressed(core);
        terms.afterEvent(core);
        if (context.core() != null) cluster.follow(core.membership());
        if (core.hasUnannouncedCommit()) scheduleAnnouncement(core.commitIndex());
        replayEarly();
    }

    private void replayEarly() {
        long index = applier.early().proceed(core);
        if (index == heldIndex || context.core() == null) return;
        heldIndex = index;
        handle(new Event.HoldCommit(index));
    }

    /// A leader cannot find out by itself that its log lacks committed entries. This reply shows it one of them.
    private void reportAndHalt(NodeId leader, LostEntriesException lost, int reportsLeft) {
        if (context.core() == null) return;
        if (!transport.isLinked(leader) && reportsLeft > 0) {
            loop.schedule(heartbeat, () -> reportAndHalt(leader, lost, reportsLeft - 1));
            return;
        }
        long committed = core.commitIndex();
        var last = new Position(core.termAt(committed), committed);
        transport.send(leader, new PeerMessage.Consensus(new Message.HeartbeatReply(core.term(),
                Message.Heartbeat.NO_ROUND, last, committed)));
        transport.flush();
        context.fail(lost);
    }

    /// See [NodeContext#scheduleTurn].
    void scheduleTurn() {
        if (turnScheduled) return;
        turnScheduled = true;
        loop.atEndOfTurn(() -> {
            turnScheduled = false;
            if (context.core() != null) endTurn();
        });
    }

    private void endTurn() {
        if (!core.leads() || !applier.isBehind()) writes.dispatch(core, terms.leading());
        replayEarly();
        reads.requestConfirmation();
        writes.sendReplies();
        transport.flush();
    }

    /// See [NodeContext#propose].
    boolean propose(byte[] marker) {
        var leading = terms.leading();
        return leading != null && acceptsEntries()
                && logWriter.hasRoomFor(LogStore.recordBytes(marker.length))
                && writes.entryMaker(core, leading).appendMarker(core, marker);
    }

    /// See [NodeContext#proposeRemoval].
    boolean proposeRemoval(Stamp stamp, List<Bytes> rowKeys) {
        var leading = terms.leading();
        return leading != null && acceptsEntries()
                && writes.entryMaker(core, leading).appendRemoval(core, stamp, rowKeys);
    }

    private boolean acceptsEntries() {
        return core.acceptsProposals() && !storage.isCongested();
    }

    private void perform(Effects effects) {
        logWriter.submit(effects.persist(), effects.sendWhenSynced());
        var persist = effects.persist();
        if (persist != null) {
            reads.prefetch(persist.entries());
            if (persist.truncateFrom() > 0) applier.logTruncated(persist.truncateFrom());
            applier.early().appended(persist.entries());
        }
        release(effects.sendNow());
        applier.apply(effects);
        for (var fetch : effects.fetch()) {
            logWriter.read(fetch.fromIndex(), fetch.bytesMax(),
                    entries -> handle(new Event.Fetched(fetch.peer(), entries)));
        }
        if (effects.snapshotFrom() != null) maintenance.fetchFrom(effects.snapshotFrom());
    }

    /// Tells the followers the commit index. Under load the next entries do that sooner.
    private void scheduleAnnouncement(long committed) {
        if (announcementScheduled) return;
        announcementScheduled = true;
        loop.schedule(Limits.COMMIT_NEWS_WAIT, () -> {
            announcementScheduled = false;
            if (context.core() != null) handle(new Event.Announce(committed));
        });
    }

    /// A leader sends only a few appends ahead of their acknowledgements. So if this node cannot apply entries as fast as
    /// they arrive, late acknowledgements slow the leader down.
    void received(NodeId from, Message message) {
        boolean hasEntries = message instanceof Message.Append append
                && !append.entries().isEmpty();
        if (!hasEntries || postponed.isEmpty() && !isBehind()) {
            process(from, message);
        } else if (postponed.size() < appendsInFlightMax && context.memory().freeBytes() > 0) {
            postponed.addLast(new ReceivedAppend(from, message));
        }
    }

    /// A replica that catches up gets many appends before it has synced the first. They must leave room for
    /// an entry that takes much memory to apply.
    private boolean isBehind() {
        if (applier.isBehind()) return true;
        var memory = context.memory();
        return storage.appliedIndex() < core.commitIndex()
                && memory.freeBytes() < memory.budget().commandBytes()
                && core.windowBytes() + applier.heapBytes() > backlogBytesMax;
    }

    private void process(NodeId from, Message message) {
        if (message instanceof Message.HeartbeatReply reply)
            cluster.compareWithOwnLog(core, from, reply);
        // A full disk takes no entries. Heartbeats still arrive, so this node keeps its leader.
        boolean mustDrop = message instanceof Message.Append append && !append.entries().isEmpty()
                && (!logWriter.hasRoomFor(LogWriter.bytesOf(append.entries()))
                        || storage.isCongested());
        if (!mustDrop) handle(new Event.Received(from, message));
    }

    /// Returns the size of the entries in memory.
    long heapBytes() {
        long bytes = core.windowBytes() + applier.heapBytes();
        for (var each : postponed)
            if (each.append instanceof Message.Append append)
                bytes += LogWriter.bytesOf(append.entries());
        return bytes;
    }

    private void processPostponed() {
        while (!postponed.isEmpty() && !isBehind() && context.core() != null) {
            var next = postponed.removeFirst();
            process(next.from, next.append);
        }
    }

    void onTick() {
        if (logWriter.hasRoomToLead() != hasRoomToLead) {
            hasRoomToLead = !hasRoomToLead;
            handle(new Event.SpaceToLead(hasRoomToLead));
        }
        applier.onTick();
        // The leader sends them again.
        if (context.memory().freeBytes() < 0) postponed.clear();
        processPostponed();
        if (!strain.skipsTick(core)) handle(new Event.Tick());
    }

    @Override
    public void synced(Synced synced, List<Envelope> promises) {
        release(promises);
        handle(new Event.DiskSynced(synced));
    }

    @Override
    public void release(List<Envelope> messages) {
        for (var envelope : messages)
            context.send(envelope.to(),
                    new PeerMessage.Consensus(withAppliedIndex(envelope.message())));
    }

    /// The core reports how far it delivered entries. Some of them may still wait for congested tables: a read on
    /// this node would miss them, so `WAIT` must not count them.
    private Message withAppliedIndex(Message message) {
        return message instanceof Message.HeartbeatReply reply
                && reply.appliedIndex() > storage.appliedIndex()
                        ? new Message.HeartbeatReply(reply.term(), reply.round(), reply.last(),
                                storage.appliedIndex())
                        : message;
    }
}
