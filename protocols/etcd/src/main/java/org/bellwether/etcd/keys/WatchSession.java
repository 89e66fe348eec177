package org.bellwether.etcd.keys;

import com.google.protobuf.Message;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.Revision;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// One stream of etcd's service Watch, with its [EtcdWatcher]s. It handles one request after the other.
///
/// The answer to a progress request promises that all events up to its revision were sent, and no
/// later one. Kubernetes serves lists from its cache on that promise. So the present revision becomes
/// a *barrier*: each watcher reads up to it and stops, and all go on after the answer.
public final class WatchSession implements Rpc.Receiver {
    private static final long NO_ID = -1;
    /// The objects of a watcher and of its waiting read.
    private static final int WATCHER_BYTES = 1024;
    /// So many watchers go on at once when the client reads again. Each wakes more of them.
    private static final int WOKEN_MAX = 4;
    /// Limits the batches of [SharedEvents] that a slow client keeps in memory.
    private static final int AWAITED_MAX = 4;

    final EtcdNode node;
    final Rpc rpc;
    private final SharedEvents shared;
    private final Map<Long, EtcdWatcher> watchers = new LinkedHashMap<>();
    /// They have changes, which the client is too slow for.
    private final SequencedSet<EtcdWatcher> blocked = new LinkedHashSet<>();
    private final Set<EtcdWatcher> beforeBarrier = new HashSet<>();
    private @Nullable Revision barrier;
    private int awaitedBatches;
    private boolean awaitsWritable;
    private long nextId;
    private boolean hasLostWatch;
    private boolean hasAllRequests;

    private WatchSession(EtcdNode node, Rpc rpc, SharedEvents shared) {
        this.node = node;
        this.rpc = rpc;
        this.shared = shared;
    }

    public static void addTo(RpcRoutes routes, EtcdNode node, SharedEvents shared) {
        routes.add("etcdserverpb.Watch/Watch", RpcMethod.conversation(
                WatchRequest.getDefaultInstance(), rpc -> new WatchSession(node, rpc, shared)),
                "watch");
    }

    @Override
    public void receive(Message message) {
        var request = (WatchRequest) message;
        switch (request.getRequestCase()) {
            case CREATE_REQUEST -> create(request.getCreateRequest());
            case CANCEL_REQUEST -> {
                var watcher = watchers.get(request.getCancelRequest().getWatchId());
                if (watcher != null) cancel(watcher, WatchResponse.newBuilder());
                rpc.receiveNext();
            }
            case PROGRESS_REQUEST -> beginProgress();
            case REQUEST_NOT_SET -> rpc.receiveNext();
        }
    }

    @Override
    public void endOfInput() {
        hasAllRequests = true;
        endIfLost();
    }

    /// Patroni 3.0 overlooks that its watch was cancelled, but reads again when the stream ends.
    private void endIfLost() {
        if (hasLostWatch && hasAllRequests && watchers.isEmpty()) rpc.finish();
    }

    private void create(WatchCreateRequest request) {
        var range = EtcdTerms.rangeOf(
                request.getKey().isEmpty() ? EtcdTerms.NO_END : request.getKey(),
                request.getRangeEnd());
        if (range.isEmpty()) {
            refuse("mvcc: watcher range is empty");
        } else if (request.getWatchId() != 0 && watchers.containsKey(request.getWatchId())) {
            refuse("mvcc: duplicate watch ID provided on the WatchStream");
        } else {
            var present = new ChangesRead(range, null);
            node.withHistory(rpc, present, range, () -> rpc.store().read(present, node.local(),
                    EtcdNode.TIMEOUT, rpc.<Outcome>guarded(outcome -> {
                        if (outcome instanceof Outcome.Refused)
                            refuse(reasonOf(EtcdTerms.errorOf(outcome)));
                        else if (outcome.isSafeToRetry())
                            rpc.later(EtcdWatcher.RETRY, () -> create(request));
                        else
                            open(request, range, EtcdTerms.applied(outcome).at());
                    })));
        }
    }

    /// Go's client compares the reason with the text of its own errors.
    static String reasonOf(RpcError error) {
        return error.code() == RpcError.Code.PERMISSION_DENIED
                ? "rpc error: code = PermissionDenied desc = " + error.text()
                : error.text();
    }

    private void refuse(String reason) {
        rpc.send(WatchResponse.newBuilder().setHeader(node.header()).setWatchId(NO_ID)
                .setCreated(true).setCanceled(true).setCancelReason(reason).build());
        rpc.receiveNext();
    }

    private void open(WatchCreateRequest request, KeyRange range, Revision now) {
        long id = request.getWatchId() == 0 ? freeId() : request.getWatchId();
        long start = request.getStartRevision();
        var watcher = new EtcdWatcher(this, id, request, range,
                start == 0 ? now : EtcdTerms.revisionOf(Math.max(2, start) - 1));
        rpc.hold(memoryOf(watcher));
        watchers.put(id, watcher);
        rpc.send(WatchResponse.newBuilder().setHeader(node.header(now)).setWatchId(id)
                .setCreated(true).build());
        if (start != 0 && start < node.compacted())
            cancelAsCompacted(watcher, node.compacted());
        else
            watcher.read();
        rpc.receiveNext();
    }

    private static long memoryOf(EtcdWatcher watcher) {
        return WATCHER_BYTES + 2L * watcher.requestBytes;
    }

    private long freeId() {
        while (watchers.containsKey(nextId))
            nextId++;
        return nextId++;
    }

    /// @param first the oldest revision, as etcd counts, at which a watch can start
    void cancelAsCompacted(EtcdWatcher watcher, long first) {
        cancel(watcher,
                WatchResponse.newBuilder().setCompactRevision(Math.max(first, node.compacted())));
    }

    void cancel(EtcdWatcher watcher, WatchResponse.Builder why) {
        watchers.remove(watcher.id);
        blocked.remove(watcher);
        watcher.close();
        rpc.release(memoryOf(watcher));
        rpc.send(why.setHeader(node.header()).setWatchId(watcher.id).setCanceled(true).build());
        reachedBarrier(watcher);
        hasLostWatch |= why.getCompactRevision() != 0 || !why.getCancelReason().isEmpty();
        endIfLost();
    }

    // Progress.

    private void beginProgress() {
        rpc.store().awaitCaughtUp(node.local(), EtcdNode.TIMEOUT, rpc.<Outcome>guarded(_ -> {
            var now = node.store().node().revision();
            // A client would take the revision for the position of a watch that starts later.
            if (watchers.values().stream().anyMatch(watcher -> watcher.isBeyond(now))) {
                rpc.receiveNext();
                return;
            }
            barrier = now;
            beforeBarrier.addAll(watchers.values());
            if (watchers.isEmpty())
                endProgress(now);
            else
                List.copyOf(watchers.values()).forEach(EtcdWatcher::read);
        }));
    }

    /// Returns null if no progress request waits.
    @Nullable
    Revision barrier() {
        return barrier;
    }

    void reachedBarrier(EtcdWatcher watcher) {
        if (beforeBarrier.remove(watcher) && beforeBarrier.isEmpty())
            endProgress(Objects.requireNonNull(barrier));
    }

    private void endProgress(Revision reached) {
        rpc.send(WatchResponse.newBuilder().setHeader(node.header(reached)).setWatchId(NO_ID)
                .build());
        barrier = null;
        List.copyOf(watchers.values()).forEach(EtcdWatcher::read);
        rpc.receiveNext();
    }

    // Back-pressure.

    boolean takesEvents() {
        return rpc.isWritable() && awaitedBatches < AWAITED_MAX;
    }

    void requestBatch(EventCollector.Wanted wanted, EtcdWatcher watcher) {
        awaitedBatches++;
        shared.request(wanted, watcher);
    }

    void onBatchArrived() {
        awaitedBatches--;
    }

    void block(EtcdWatcher watcher) {
        blocked.add(watcher);
        wakeBlocked();
    }

    boolean isBlocked(EtcdWatcher watcher) {
        return blocked.contains(watcher);
    }

    void wakeBlocked() {
        for (int woken = 0; woken < WOKEN_MAX && takesEvents() && !blocked.isEmpty();)
            if (blocked.removeFirst().read()) woken++;
        if (blocked.isEmpty() || awaitsWritable || rpc.isWritable()) return;
        awaitsWritable = true;
        rpc.whenWritable(() -> {
            awaitsWritable = false;
            wakeBlocked();
        });
    }
}
