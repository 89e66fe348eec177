package org.bellwether.etcd.keys;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Consistency;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// One watch of a [WatchSession]. It reads the history from its position on, and sends whole revisions.
///
/// A read that waits for changes cannot be hurried. So at a barrier, a second read runs beside it that
/// does not wait. Changes that both return are sent once.
final class EtcdWatcher {
    /// An idle watch that has asked for it gets its position so often.
    private static final Duration PROGRESS = Duration.ofSeconds(5);
    static final Duration RETRY = Duration.ofMillis(100);
    private static final int FRAGMENT_BYTES = 1024 * 1024;

    final long id;
    final WatchCreateRequest request;
    private final WatchSession session;
    private final Rpc rpc;
    private final KeyRange range;
    /// The events of the revision whose other changes are not read yet.
    private final List<KeyValueEvent> unsent = new ArrayList<>(0);
    /// The first change of each key in revisions that are not sent yet; only with `prev_kv`.
    private final Map<Bytes, WatchEvent> firstChanges = new HashMap<>();
    private long heldBytes;
    private HistoryPosition after;
    private long sentNanos = System.nanoTime();
    private boolean isWaiting;
    private boolean isProbing;
    private boolean isClosed;

    EtcdWatcher(WatchSession session, long id, WatchCreateRequest request, KeyRange range,
            Revision after) {
        this.session = session;
        this.rpc = session.rpc;
        this.id = id;
        this.request = request.toBuilder().clearFilters()
                .addAllFiltersValue(new TreeSet<>(request.getFiltersValueList()).subSet(0, 2))
                .build();
        this.range = range;
        this.after = HistoryPosition.after(after);
    }

    boolean isBeyond(Revision revision) {
        return after.revision().compareTo(revision) > 0;
    }

    void close() {
        isClosed = true;
        rpc.release(heldBytes);
    }

    /// Starts the read that is due, unless it is running.
    ///
    /// @return whether it has started one
    boolean read() {
        if (isClosed) return false;
        var barrier = session.barrier();
        if (barrier != null && after.compareTo(HistoryPosition.after(barrier)) >= 0) {
            session.reachedBarrier(this);
        } else if (session.isBlocked(this)) {
            session.wakeBlocked();
        } else if (barrier == null && !isWaiting) {
            isWaiting = true;
            read(PROGRESS, () -> isWaiting = false);
            return true;
        } else if (barrier != null && !isProbing) {
            isProbing = true;
            read(Duration.ZERO, () -> isProbing = false);
            return true;
        }
        return false;
    }

    private void read(Duration timeout, Runnable ended) {
        var read = new ChangesRead(range, after);
        rpc.store().read(read, Consistency.LOCAL, timeout, rpc.<Outcome>guarded(outcome -> {
            var lost = rpc.store().refusalOf(read);
            if (lost == null && (outcome.isSafeToRetry() || rpc.mustWaitWith(bytesOf(outcome)))) {
                rpc.later(RETRY, () -> {
                    ended.run();
                    read();
                });
                return;
            }
            ended.run();
            if (!isClosed) onOutcome(lost == null ? outcome : new Outcome.Refused(lost));
            read();
            session.wakeBlocked();
        }));
    }

    private static long bytesOf(Outcome outcome) {
        return outcome instanceof Outcome.Applied(Result.Changes changes, var _)
                ? changes.events().stream().mapToLong(WatchEvent::size).sum()
                : 0;
    }

    private void onOutcome(Outcome outcome) {
        if (rpc.store().login().hasEnded()) throw RpcError.Known.INVALID_TOKEN.error();
        if (outcome instanceof Outcome.Refused(Refusal.Compacted(var oldest))) {
            if (after.compareTo(HistoryPosition.after(oldest)) >= 0) return;
            session.node.onHistoryLost(range, oldest);
            session.cancelAsCompacted(this, EtcdTerms.numberOf(oldest.next()));
            return;
        }
        try {
            onChanges((Result.Changes) EtcdTerms.applied(outcome).result());
        } catch (RpcError error) {
            session.cancel(this,
                    WatchResponse.newBuilder().setCancelReason(WatchSession.reasonOf(error)));
        }
    }

    private void onChanges(Result.Changes changes) {
        if (!changes.events().isEmpty() && !rpc.isWritable()) {
            session.block(this);
            return;
        }
        var barrier = session.barrier();
        var through = barrier == null || changes.through().revision().compareTo(barrier) <= 0
                ? changes.through()
                : HistoryPosition.after(barrier);
        for (var change : changes.events()) {
            if (change.position().compareTo(after) > 0 && change.position().compareTo(through) <= 0)
                add(change);
        }
        after = after.max(through);
        sendWholeRevisions();
    }

    /// A collection counts as absent.
    private void add(WatchEvent change) {
        var before = change.before();
        var now = change.after();
        boolean existed = before != null && before.isString();
        var previous = request.getPrevKv() ? beforeItsRevision(change) : null;
        var event = KeyValueEvent.newBuilder();
        if (now != null && now.isString()) {
            if (request.getFiltersList().contains(WatchCreateRequest.Filter.NOPUT)) return;
            event.setKv(EtcdTerms.keyValueOf(now, true));
        } else {
            if (!existed || request.getFiltersList().contains(WatchCreateRequest.Filter.NODELETE))
                return;
            event.setType(KeyValueEvent.Kind.DELETE)
                    .setKv(KeyValue.newBuilder().setKey(EtcdTerms.stringOf(change.key()))
                            .setModRevision(EtcdTerms.numberOf(change.revision())));
        }
        // A key that is created has none, even if the same revision has deleted it.
        boolean creates = event.getKv().getCreateRevision() == event.getKv().getModRevision();
        if (previous != null && previous.hasValue() && !creates)
            event.setPrevKv(EtcdTerms.keyValueOf(previous, true));
        unsent.add(event.build());
    }

    /// One revision can change a key twice. Each event then has the key as it was before both.
    private @Nullable Item beforeItsRevision(WatchEvent change) {
        var first = firstChanges.get(change.key());
        if (first != null && first.revision().equals(change.revision())) return first.before();
        firstChanges.put(change.key(), change);
        return change.before();
    }

    private void sendWholeRevisions() {
        long whole = EtcdTerms.numberOf(after.revision())
                - (after.index() == HistoryPosition.LAST ? 0 : 1);
        int count = unsent.size();
        while (count > 0 && unsent.get(count - 1).getKv().getModRevision() > whole)
            count--;
        if (count > 0 || isProgressDue()) send(unsent.subList(0, count), whole);
        unsent.subList(0, count).clear();
        firstChanges.values().removeIf(change -> EtcdTerms.numberOf(change.revision()) <= whole);
        rpc.release(heldBytes);
        heldBytes = 0;
        long bytes = unsent.stream().mapToLong(Message::getSerializedSize).sum();
        rpc.hold(bytes);
        heldBytes = bytes;
    }

    private boolean isProgressDue() {
        return request.getProgressNotify() && System.nanoTime() - sentNanos >= PROGRESS.toNanos()
                && rpc.isWritable() && !isBeyond(session.node.store().node().revision());
    }

    private void send(List<KeyValueEvent> events, long revision) {
        sentNanos = System.nanoTime();
        var response = WatchResponse.newBuilder().setWatchId(id)
                .setHeader(session.node.header(EtcdTerms.revisionOf(revision)));
        long bytes = 0;
        for (var event : events) {
            bytes += event.getSerializedSize();
            if (request.getFragment() && bytes > FRAGMENT_BYTES && response.getEventsCount() > 0) {
                rpc.send(response.setFragment(true).build());
                response.clearEvents();
                bytes = event.getSerializedSize();
            }
            response.addEvents(event);
        }
        rpc.send(response.setFragment(false).build());
    }
}
