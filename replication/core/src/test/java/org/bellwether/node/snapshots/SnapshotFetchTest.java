package org.bellwether.node.snapshots;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Revision;
import org.bellwether.node.FaultyStorage;
import org.bellwether.node.background.BackgroundThread;
import org.bellwether.node.context.PartContext;
import org.bellwether.node.loop.InlineLoop;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Membership;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.TableChecksum;
import org.bellwether.transport.PeerMessage;
import org.bellwether.transport.PeerMessage.SnapshotBegin;
import org.bellwether.transport.PeerMessage.SnapshotRequest;
import org.bellwether.transport.PeerMessage.SnapshotSlice;
import org.bellwether.transport.SnapshotHead;
import org.junit.jupiter.api.Test;

/// A node that fetches a snapshot gives up on a sender only if the sender is silent.
class SnapshotFetchTest extends PartContext implements SnapshotFetch.Owner {
    private static final NodeId SELF = new NodeId(new UUID(7, 1));
    private static final NodeId SENDER = new NodeId(new UUID(7, 2));
    private static final NodeId OTHER = new NodeId(new UUID(7, 3));
    private static final Entry MEMBERSHIP = new Membership(new ClusterId(new UUID(1, 2)), List.of(
            member(SELF, 1), member(SENDER, 2), member(OTHER, 3))).bootstrapEntry();
    private static final long BYTES = 1_000;
    private static final SnapshotHead HEAD = new SnapshotHead(1, MEMBERSHIP,
            CommitMetadata.NONE.withAppliedIndex(50));

    private final InlineLoop loop = new InlineLoop();
    private final Deque<Runnable> background = new ArrayDeque<>();
    private final List<SnapshotRequest> requests = new ArrayList<>();
    private final List<NodeId> requestedFrom = new ArrayList<>();
    private final List<PeerMessage> otherMessages = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private final FaultyStorage tables = new FaultyStorage(new MemoryStorage(),
            FaultyStorage.CommitFault.NONE);
    private final BackgroundThread thread = new BackgroundThread(background::add, loop, this);
    private final SnapshotFetch fetch = new SnapshotFetch(tables, loop, thread,
            new TableFlusher(tables, thread, loop, this), this, this, 100);

    private long freeBytes = BYTES;

    private static Member member(NodeId id, int port) {
        return new Member(id, "n" + port, true, new Address("m", port), new Address("m", 9 + port));
    }

    SnapshotFetchTest() {
        super(SELF, MEMBERSHIP);
    }

    @Override
    public void send(NodeId to, PeerMessage message) {
        if (message instanceof SnapshotRequest request) {
            requests.add(request);
            requestedFrom.add(to);
        } else {
            otherMessages.add(message);
        }
    }

    @Override
    public boolean mayRevertTo(long applied) {
        return true;
    }

    @Override
    public boolean admits(long bytes) {
        return bytes <= freeBytes;
    }

    @Override
    public void ranOutOfSpace() {}

    @Override
    public void installed(SnapshotHead head) {}

    @Override
    public void refused(NodeId from, String why) {
        refusals.add(why);
    }

    @Override
    public List<NodeId> otherSenders() {
        return List.of(SENDER, OTHER);
    }

    private void pass(Duration time) {
        // In steps, as with the heartbeats of a node.
        for (int i = 0; i < 10; i++) {
            loop.nanos += time.toNanos() / 10;
            fetch.expire(loop.nanos);
        }
    }

    private void runBackground() {
        while (!background.isEmpty())
            background.remove().run();
    }

    private long transfer() {
        return requests.getLast().transfer();
    }

    /// Fetches a snapshot whose rows do not match the announced checksum.
    private void fetchWrongSnapshot() {
        fetch.begin(SENDER);
        var from = requestedFrom.getLast();
        fetch.received(from, new SnapshotBegin(transfer(), new SnapshotHead(1, MEMBERSHIP,
                new CommitMetadata(50, new Revision(9), 1, Stamp.NONE, new TableChecksum(3, 4))),
                BYTES));
        runBackground();
        fetch.received(from, new SnapshotSlice(transfer(), 1, true, new byte[0]));
        runBackground();
        assertFalse(fetch.isUnderWay());
    }

    /// Otherwise a node would fetch the whole tables of a corrupted leader again and again.
    @Test
    void rejectedSenderIsRetriedAfterTheOthersAndWithBackoff() {
        fetchWrongSnapshot();
        assertEquals(1, refusals.size());
        fetch.begin(SENDER);
        assertFalse(fetch.isUnderWay(), "the retry must wait");
        pass(Duration.ofSeconds(1));
        fetchWrongSnapshot();
        assertEquals(List.of(SENDER, OTHER), requestedFrom.stream().distinct().toList());
        assertEquals(2, refusals.size(), "one report per sender");
        var waits = new ArrayList<Long>();
        for (int i = 0; i < 8; i++) {
            long since = loop.nanos;
            while (!fetch.isUnderWay()) {
                loop.nanos += 100_000_000;
                fetch.begin(SENDER);
            }
            waits.add((loop.nanos - since) / 1_000_000_000);
            fetchWrongSnapshot();
        }
        assertEquals(2, refusals.size(), "no repeated reports");
        assertEquals(List.of(2L, 4L, 8L, 16L, 32L, 60L, 60L, 60L), waits);
    }

    @Test
    void snapshotThatCannotFitIsDeclinedBeforeItsFirstRow() {
        freeBytes = BYTES - 1;
        fetch.begin(SENDER);
        fetch.received(SENDER, new SnapshotBegin(transfer(), HEAD, BYTES));
        runBackground();
        assertEquals(List.of(new PeerMessage.SnapshotDeclined(transfer())), otherMessages);
        fetch.begin(SENDER);
        assertEquals(List.of(0), requests.stream().map(SnapshotRequest::part).toList());

        freeBytes = BYTES;
        pass(Duration.ofSeconds(3));
        fetchSnapshot();
        assertEquals(50, raft().appliedIndex());
    }

    @Test
    void silentSenderIsGivenUp() {
        fetch.begin(SENDER);
        pass(Duration.ofSeconds(15));
        assertTrue(fetch.isUnderWay());
        assertTrue(requests.size() > 3, "the request is repeated");
        pass(Duration.ofSeconds(6));
        assertFalse(fetch.isUnderWay());
    }

    @Test
    void delayOnThisNodeDoesNotCountAsSilence() {
        fetch.begin(SENDER);
        fetch.received(SENDER, new SnapshotBegin(transfer(), HEAD, BYTES));
        pass(Duration.ofSeconds(60));
        assertTrue(fetch.isUnderWay(), "only this node is slow");
        assertTrue(requests.size() >= 5, "repeated requests keep the transfer open");
        assertEquals(0, requests.getLast().part());
        runBackground();
        assertEquals(1, requests.getLast().part());
        pass(Duration.ofSeconds(15));
        assertTrue(fetch.isUnderWay(), "the sender has the full timeout to answer");
        fetch.received(SENDER, new SnapshotSlice(transfer(), 1, true, new byte[0]));
        runBackground();
        assertFalse(fetch.isUnderWay());
        assertEquals(50, raft().appliedIndex());
    }

    /// A disk error on this node is not the sender's fault, and does not stop the node.
    @Test
    void unreadableSnapshotIsDiscardedAndFetchedAgain() {
        tables.corruptsRestores = true;
        fetchSnapshot();
        assertFalse(fetch.isUnderWay());
        assertEquals(0, tables.appliedIndex());
        assertEquals(1, raft().appliedIndex());
        assertEquals(List.of(), refusals);
        fetch.begin(SENDER);
        assertFalse(fetch.isUnderWay(), "the retry must wait");
        pass(Duration.ofSeconds(1));
        tables.corruptsRestores = false;
        fetchSnapshot();
        assertEquals(50, raft().appliedIndex());
    }

    private void fetchSnapshot() {
        fetch.begin(SENDER);
        var from = requestedFrom.getLast();
        fetch.received(from, new SnapshotBegin(transfer(), HEAD, BYTES));
        runBackground();
        fetch.received(from, new SnapshotSlice(transfer(), 1, true, new byte[0]));
        runBackground();
    }
}
