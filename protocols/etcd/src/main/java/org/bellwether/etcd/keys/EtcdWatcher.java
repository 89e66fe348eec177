package org.bellwether.etcd.keys;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Consistency;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.bellwether.etcd.keys.EventCollector.Collected;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.store.EtcdTerms;

/// One watch of a [WatchSession]. It reads the history from its position on, and sends whole revisions.
/// It holds no events between two reads: those that are large, or exceed one read, come from
/// [SharedEvents].
///
/// A read that waits for changes cannot be hurried. So at a barrier, a second read runs beside it that
/// does not wait. Changes that both return are sent once.
final class EtcdWatcher {
    /// An idle watch that has asked for it gets its position so often.
    private static final Duration PROGRESS = Duration.ofSeconds(5);
    static final Duration RETRY = Duration.ofMillis(100);
    /// A larger response is shared, however much memory is free.
    private static final int OWN_BYTES_MAX = 128 * 1024;

    final long id;
    final int requestBytes;
    final Rpc rpc;
    private final WatchSession session;
    private final KeyRange range;
    private final EventTranslation.Options options;
    private final boolean wantsProgress;
    private HistoryPosition after;
    private long sentNanos = System.nanoTime();
    private boolean isWaiting;
    private boolean isProbing;
    private boolean awaitsBatch;
    private boolean isClosed;

    EtcdWatcher(WatchSession session, long id, WatchCreateRequest request, KeyRange range,
            Revision after) {
        this.session = session;
        this.rpc = session.rpc;
        this.id = id;
        this.requestBytes = request.getSerializedSize();
        this.options = EventTranslation.Options.of(request);
        this.wantsProgress = request.getProgressNotify();
        this.range = range;
        this.after = HistoryPosition.after(after);
    }

    boolean isBeyond(Revision revision) {
        return after.revision().compareTo(revision) > 0;
    }

    void close() {
        isClosed = true;
    }

    /// Starts the read that is due, unless it is running.
    ///
    /// @return whether it has started one
    boolean read() {
        if (isClosed || awaitsBatch) return false;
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
            if (outcome.isSafeToRetry() && rpc.store().refusalOf(read) == null) {
                rpc.later(RETRY, () -> {
                    ended.run();
                    read();
                });
                return;
            }
            ended.run();
            proceed(() -> onOutcome(outcome));
        }));
    }

    /// Takes a step if the client still has the permission, and then reads on.
    private void proceed(Runnable step) {
        if (!isClosed && !awaitsBatch) {
            if (rpc.store().login().hasEnded()) throw RpcError.Known.INVALID_TOKEN.error();
            try {
                var lost = rpc.store().refusalOf(new ChangesRead(range, after));
                if (lost != null) throw EtcdTerms.errorOf(new Outcome.Refused(lost));
                step.run();
            } catch (RpcError error) {
                session.cancel(this,
                        WatchResponse.newBuilder().setCancelReason(WatchSession.reasonOf(error)));
            }
        }
        read();
        session.wakeBlocked();
    }

    private void onOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.Refused(Refusal.Compacted(var oldest))) {
            if (after.compareTo(HistoryPosition.after(oldest)) >= 0) return;
            session.node.onHistoryLost(range, oldest);
            session.cancelAsCompacted(this, EtcdTerms.numberOf(oldest.next()));
        } else {
            onChanges((Result.Changes) EtcdTerms.applied(outcome).result());
        }
    }

    private void onChanges(Result.Changes page) {
        var barrier = session.barrier();
        var through = barrier == null || page.through().revision().compareTo(barrier) <= 0
                ? page.through()
                : HistoryPosition.after(barrier);
        var changes = page.events().stream().filter(change -> change.position().compareTo(after) > 0
                && change.position().compareTo(through) <= 0).toList();
        if (changes.isEmpty())
            advance(after.max(through), List.of());
        else if (session.takesEvents())
            sendWholeRevisions(changes, lastWholeRevisionAt(through));
        else
            session.block(this);
    }

    private static Revision lastWholeRevisionAt(HistoryPosition position) {
        return position.index() == HistoryPosition.LAST
                ? position.revision()
                : new Revision(position.revision().number() - 1);
    }

    /// @param whole the changes of a later revision are incomplete
    private void sendWholeRevisions(List<WatchEvent> changes, Revision whole) {
        var first = changes.getFirst().position();
        if (first.revision().compareTo(whole) > 0) {
            requestBatch(first, first.revision());
            return;
        }
        var events = new EventTranslation(options).eventsOf(changes, whole);
        long bytes = EventTranslation.bytesOf(events);
        if (bytes > OWN_BYTES_MAX || rpc.isMemoryScarceFor(bytes))
            requestBatch(first, EtcdTerms.revisionOf(events.getLast().getKv().getModRevision()));
        else
            advance(HistoryPosition.after(whole), events);
    }

    /// The changes themselves name the batch, so watchers at different positions can share it.
    private void requestBatch(HistoryPosition first, Revision last) {
        var before = first.index() == 0
                ? HistoryPosition.after(lastWholeRevisionAt(first))
                : new HistoryPosition(first.revision(), first.index() - 1);
        awaitsBatch = true;
        session.requestBatch(
                new EventCollector.Wanted(range, before, last, options, rpc.eventEncoding()), this);
    }

    /// Receives the batch that ends with this revision. A barrier is never before it.
    void onCollected(Revision last, Collected batch) {
        awaitsBatch = false;
        session.onBatchArrived();
        rpc.guard(() -> proceed(() -> {
            switch (batch) {
                case Collected.Complete(var fragments) -> sendShared(last, fragments);
                case Collected.Unreadable(var outcome) -> onOutcome(outcome);
                case Collected.Untranslatable(var error) -> throw error;
                case Collected.OutOfMemory _ -> throw RpcError.Known.TOO_MANY_REQUESTS.error();
            }
        }));
    }

    private void sendShared(Revision last, List<ByteString> fragments) {
        after = HistoryPosition.after(last);
        for (int i = 0; i < fragments.size(); i++) {
            rpc.sendShared(beginResponse().setFragment(i + 1 < fragments.size()).build(),
                    fragments.get(i));
        }
    }

    private void advance(HistoryPosition through, List<KeyValueEvent> events) {
        after = through;
        if (!events.isEmpty() || isProgressDue())
            rpc.send(beginResponse().addAllEvents(events).build());
    }

    private boolean isProgressDue() {
        return wantsProgress && System.nanoTime() - sentNanos >= PROGRESS.toNanos()
                && rpc.isWritable() && !isBeyond(session.node.store().node().revision());
    }

    private WatchResponse.Builder beginResponse() {
        sentNanos = System.nanoTime();
        return WatchResponse.newBuilder().setWatchId(id)
                .setHeader(session.node.header(lastWholeRevisionAt(after)));
    }
}
