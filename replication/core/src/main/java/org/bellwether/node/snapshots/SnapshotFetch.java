package org.bellwether.node.snapshots;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Versioned;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.background.TableReader;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Event;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.Restore;
import org.bellwether.storage.SliceDecoder;
import org.bellwether.storage.SnapshotStorage;
import org.bellwether.storage.StorageCongestedException;
import org.bellwether.storage.StorageFullException;
import org.bellwether.storage.TableChecksum;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Fetches the state from a peer when the log is no longer available, and installs it while the
/// node runs.
///
/// The new tables are built beside the present ones, and the loop only exchanges the two. Then the
/// new tables are made durable, and only after that Raft learns of them and restarts the log.
/// After a crash at any point, the node has either the old tables with the old log, or the new
/// tables. Those record their position, so the next start can restart the log.
///
/// If anything fails, the fetch ends. The leader offers a snapshot again for as long as the node
/// needs one.
public final class SnapshotFetch implements TableReader {
    private static final Logger log = LoggerFactory.getLogger(SnapshotFetch.class);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration BACK_OFF = Duration.ofSeconds(1);
    private static final Duration BACK_OFF_MAX = Duration.ofMinutes(1);
    /// A transfer that has failed for lack of space is not repeated for this many times its duration.
    private static final int PAUSE_PER_TRANSFER = 10;
    private static final Duration PAUSE_MAX = Duration.ofMinutes(10);
    /// After this time, the size of a snapshot that did not fit is asked again.
    private static final Duration SIZE_CHECK = Duration.ofSeconds(3);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(20);
    /// Much shorter than the time after which the sender closes an idle transfer.
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    private final SnapshotStorage storage;
    private final Loop loop;
    private final BackgroundThread background;
    private final TableFlusher flusher;
    private final NodeContext context;
    private final Owner owner;
    private long transfers;
    private @Nullable Transfer current;
    /// Senders whose transfer failed since the last installed snapshot.
    private final Set<NodeId> failedSenders = new TreeSet<>();
    /// Senders whose wrong data was reported since then.
    private final Set<NodeId> reportedSenders = new TreeSet<>();
    /// Complete transfers in a row that could not be installed, and when to try again.
    private int failures;
    private long retryNanos;

    /// The rest of the node.
    public interface Owner {
        /// Whether older tables may be installed: the log must still have all entries after them.
        boolean mayRevertTo(long applied);

        /// Whether the disk has room for a snapshot. If not, the node may make some.
        boolean admits(long bytes);

        /// Snapshots that were admitted have repeatedly run out of space, as under a quota.
        void ranOutOfSpace();

        /// The tables were replaced.
        void installed(SnapshotHead head);

        /// The data did not match its checksum. Called once per sender, until a snapshot is
        /// installed.
        void refused(NodeId from, String why);

        /// Returns the other nodes that are linked.
        List<NodeId> otherSenders();
    }

    private static final class Transfer {
        final NodeId from;
        final long transfer;
        /// Whether the snapshot replaces wrong tables. It may then be older than they are.
        final boolean repair;
        /// Checksum of the received rows. Used by the background thread.
        final TableChecksum.Sum sum = new TableChecksum.Sum();
        /// Used by the background thread.
        final SliceDecoder slices = new SliceDecoder(this::store);
        final long beganNanos;
        boolean hasSize;
        long heardNanos;
        long askedNanos;
        /// Null until the head has arrived.
        @Nullable
        SliceWindow window;
        int unstored;
        boolean hasArrived;
        boolean finishing;
        boolean ended;
        @Nullable
        SnapshotHead head;
        /// Used by the background thread until all rows are stored.
        @Nullable
        Restore restore;

        Transfer(NodeId from, long transfer, boolean repair, long now) {
            this.repair = repair;
            this.from = from;
            this.transfer = transfer;
            this.beganNanos = now;
            this.heardNanos = now;
        }

        boolean awaitsPart() {
            return window == null || !window.isEmpty();
        }

        private boolean store(Bytes key, Versioned value) {
            if (restore != null) restore.put(key, value);
            return sum.visit(key, value);
        }
    }

    /// @param transfers number of the last transfer; numbers must never repeat, not even after a
    ///                  restart
    public SnapshotFetch(SnapshotStorage storage, Loop loop, BackgroundThread background,
            TableFlusher flusher,
            NodeContext context,
            Owner owner,
            long transfers) {
        this.storage = storage;
        this.loop = loop;
        this.background = background;
        this.flusher = flusher;
        this.context = context;
        this.owner = owner;
        this.transfers = transfers;
        this.retryNanos = loop.nanoTime();
    }

    public boolean isUnderWay() {
        return current != null;
    }

    /// Whether a sender has begun to send.
    public boolean isReceiving() {
        return current != null && current.head != null;
    }

    /// Begins, unless a fetch is running.
    public void begin(NodeId from) {
        begin(from, false);
    }

    /// Begins to replace wrong tables, unless a fetch is running.
    public void repair(NodeId from) {
        begin(from, true);
    }

    /// Begins to replace corrupt tables from any other node, if one is linked.
    public void repairFromAny() {
        var senders = owner.otherSenders();
        if (!senders.isEmpty()) repair(senders.getFirst());
    }

    /// The node has made room, so the next attempt need not wait.
    public void endPause() {
        failures = 0;
        retryNanos = loop.nanoTime();
    }

    private void begin(NodeId from, boolean repair) {
        if (current != null || loop.nanoTime() - retryNanos < 0) return;
        current = new Transfer(senderFor(from), ++transfers, repair, loop.nanoTime());
        log.debug("asking {} for a snapshot, because {}", context.nameOf(current.from), repair
                ? "this node's data is corrupt"
                : "the leader has compacted the log entries that this node needs");
        repeatRequests(current);
    }

    /// Returns the offering node, or another one if its last transfer failed: every node has the
    /// state.
    private NodeId senderFor(NodeId offering) {
        if (!failedSenders.contains(offering)) return offering;
        for (var other : owner.otherSenders()) {
            if (!failedSenders.contains(other)) return other;
        }
        failedSenders.clear();
        return offering;
    }

    /// Whether the snapshot should be installed. Raft may have delivered entries that still
    /// wait for congested tables. A snapshot without them would revert what this node has confirmed
    /// to readers.
    private boolean isUseful(Transfer now, SnapshotHead head) {
        long index = head.position().index();
        var raft = context.raft();
        boolean isNewer = index > storage.appliedIndex() && raft != null
                && !raft.hasDelivered(index);
        return isNewer || now.repair && owner.mayRevertTo(index);
    }

    private void request(Transfer now, int part) {
        now.askedNanos = loop.nanoTime();
        context.send(now.from, new PeerMessage.SnapshotRequest(now.transfer, part));
    }

    /// Requests the head, or all slices that are on their way.
    private void repeatRequests(Transfer now) {
        var window = now.window;
        if (window == null) {
            request(now, 0);
            return;
        }
        for (int part = window.lastReceived() + 1; part <= window.lastRequested(); part++)
            request(now, part);
    }

    public void received(NodeId from, PeerMessage.SnapshotBegin begin) {
        var now = current(from, begin.transfer());
        if (now == null || now.head != null) return;
        if (!isUseful(now, begin.head())) {
            giveUp(now, "it is not newer than this node's data");
            return;
        }
        now.hasSize = begin.bytes() > 0;
        if (!owner.admits(begin.bytes())) {
            if (now.hasSize) context.send(from, new PeerMessage.SnapshotDeclined(now.transfer));
            retryNanos = loop.nanoTime() + SIZE_CHECK.toNanos();
            giveUp(now, "this node has no space for it");
            return;
        }
        now.window = new SliceWindow();
        now.head = begin.head();
        log.debug("receiving a snapshot of {} keys at log position {} from {}",
                begin.head().metadata().keys(), begin.head().position(), context.nameOf(from));
        background.build(() -> {
            var restore = storage.restore();
            restore.setRulesVersion(begin.head().metadata().version());
            now.restore = restore;
            return now;
        }, _ -> next(now), failed -> failed(now, failed));
    }

    public void received(NodeId from, PeerMessage.SnapshotSlice slice) {
        var now = current(from, slice.transfer());
        var window = now == null ? null : now.window;
        if (now == null || window == null || !window.receive(slice.part(), loop.nanoTime())) return;
        // The earlier requests are being answered.
        now.askedNanos = loop.nanoTime();
        now.hasArrived = slice.last();
        if (now.hasArrived) window.end();
        now.unstored++;
        background.build(() -> {
            now.slices.decode(slice.rows());
            return now;
        }, _ -> {
            now.unstored--;
            next(now);
        }, failed -> failed(now, failed));
        next(now);
    }

    private void next(Transfer now) {
        var window = now.window;
        if (now.ended || window == null) return;
        while (!now.hasArrived && window.hasRoom(now.unstored)) {
            // The time limit for the answer begins now.
            if (window.isEmpty()) now.heardNanos = loop.nanoTime();
            request(now, window.request(loop.nanoTime()));
        }
        if (now.hasArrived && now.unstored == 0 && !now.finishing) finish(now);
    }

    public void received(NodeId from, PeerMessage.SnapshotGone gone) {
        var now = current(from, gone.transfer());
        if (now != null && now.awaitsPart()) giveUp(now, "the sender has cancelled it");
    }

    private @Nullable Transfer current(NodeId from, long transfer) {
        var now = current;
        if (now == null || now.transfer != transfer || !now.from.equals(from)) return null;
        now.heardNanos = loop.nanoTime();
        return now;
    }

    private void finish(Transfer now) {
        var head = now.head;
        if (head == null) throw new IllegalStateException("its data arrived before its header");
        now.finishing = true;
        log.debug("the snapshot has arrived; verifying and installing it");
        background.build(() -> {
            var restore = now.restore;
            if (restore == null) throw new IllegalStateException("nothing was restored");
            now.slices.end();
            var announced = head.metadata().checksum();
            if (!now.sum.checksum().equals(announced)) {
                throw new IllegalArgumentException("it has " + now.sum.checksum()
                        + ", and was announced with " + announced);
            }
            restore.finish(head.metadata(), head.encode());
            return restore;
        }, restore -> install(now, head, restore), failed -> failed(now, failed));
    }

    private void install(Transfer now, SnapshotHead head, Restore restore) {
        if (!isUseful(now, head)) {
            giveUp(now, "this node has caught up from the log");
            return;
        }
        storage.install(restore);
        now.restore = null;
        owner.installed(head);
        makeDurable(now, head);
    }

    private void makeDurable(Transfer now, SnapshotHead head) {
        flusher.flush(() -> reportInstalled(now, head), failed -> {
            // Until there is space, the node has the new tables and the old log, as after a crash.
            if (failed instanceof StorageCongestedException) {
                retryLater(now, () -> makeDurable(now, head));
            } else {
                context.fail(failed);
            }
        });
    }

    /// A restart of the log needs a new file. The tables are durable, so compaction frees the space.
    private void reportInstalled(Transfer now, SnapshotHead head) {
        var raft = context.raft();
        if (context.logHasRoom() || raft != null && raft.hasDelivered(head.position().index())) {
            end(now);
            failedSenders.clear();
            reportedSenders.clear();
            failures = 0;
            context.handle(new Event.Installed(head.position(), head.membership()));
        } else {
            retryLater(now, () -> reportInstalled(now, head));
        }
    }

    private void retryLater(Transfer now, Runnable again) {
        log.debug("the installed snapshot waits for the disk, which is full or congested");
        loop.schedule(RETRY, () -> {
            if (!now.ended && context.raft() != null) again.run();
        });
    }

    private void failed(Transfer now, Exception failure) {
        if (now.ended) return;
        switch (failure) {
            case StorageFullException _ -> {
                log.warn("a snapshot has not fit on this node: {}", failure.getMessage());
                backOff();
                retryNanos += Math.min(PAUSE_PER_TRANSFER * (loop.nanoTime() - now.beganNanos),
                        PAUSE_MAX.toNanos());
                giveUp(now, "this node has no space for it");
                if (now.hasSize && failures > 1) owner.ranOutOfSpace();
            }
            case CorruptStorageException ours -> {
                // The sender is not at fault: the data was corrupted on this node.
                log.warn("a received snapshot could not be installed and will be fetched again: {}",
                        ours.getMessage());
                backOff();
                giveUp(now, "it was corrupted on this node");
            }
            case IllegalArgumentException theirs -> {
                backOff();
                if (reportedSenders.add(now.from))
                    owner.refused(now.from, String.valueOf(theirs.getMessage()));
                giveUp(now, "it arrived corrupt");
            }
            default -> context.fail(failure);
        }
    }

    /// Waits longer after each complete transfer that could not be installed.
    private void backOff() {
        long wait = BACK_OFF.toNanos() << Math.min(failures, 6);
        retryNanos = loop.nanoTime() + Math.min(wait, BACK_OFF_MAX.toNanos());
        failures++;
    }

    private void giveUp(Transfer now, String why) {
        log.debug("abandoning the snapshot from {}: {}", context.nameOf(now.from), why);
        failedSenders.add(now.from);
        discard(now);
    }

    /// The unfinished tables use disk space, and keep the directory locked.
    private void discard(Transfer now) {
        end(now);
        background.build(() -> {
            if (now.restore != null) now.restore.close();
            return now;
        }, _ -> {
        }, context::fail);
    }

    private void end(Transfer now) {
        now.ended = true;
        if (current == now) current = null;
    }

    public void expire(long nowNanos) {
        var now = current;
        if (now == null || now.finishing) return;
        var window = now.window;
        if (window != null && window.isEmpty()) {
            // Received slices still wait to be stored, so no answer is due. But the sender would
            // close an idle transfer, so this node requests the last slice once more.
            if (!now.hasArrived && nowNanos - now.askedNanos > KEEP_ALIVE.toNanos())
                request(now, window.lastReceived());
        } else if (nowNanos - now.heardNanos > SILENCE_TIMEOUT.toNanos()) {
            giveUp(now, "the sender has not answered for " + SILENCE_TIMEOUT.toSeconds() + " s");
        } else if (nowNanos - now.askedNanos > ANSWER_MAX.toNanos()) {
            repeatRequests(now);
        }
    }

    /// A new link was opened. A request on the old one may be lost.
    public void connected(NodeId peer) {
        var now = current;
        if (now != null && now.from.equals(peer) && now.awaitsPart()) repeatRequests(now);
    }

    @Override
    public void close(Outcome outcome) {
        if (current != null) discard(current);
    }
}
