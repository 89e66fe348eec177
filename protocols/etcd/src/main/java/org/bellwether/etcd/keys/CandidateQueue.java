package org.bellwether.etcd.keys;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Consistency;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// The keys `NAME/LEASE` of the clients that want one lock, or stand in one election, as one call sees
/// them. The oldest key wins. etcd's libraries make the same keys by themselves, so both ways can be mixed.
record CandidateQueue(EtcdNode node, Rpc rpc, ByteString name) {
    private static final Duration WAIT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(100);
    /// The time to live of the lease for a client that brings none.
    private static final long OWN_LEASE_MILLIS = 60_000;

    KeyRange range() {
        return KeyRange.withPrefix(EtcdTerms.bytesOf(prefix()));
    }

    private ByteString prefix() {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    /// Adds the key of a lease, and waits until it is the oldest. The key goes if the call ends before.
    void join(long lease, Bytes value, Consumer<KeyValue> won) {
        if (lease == Traits.NO_LEASE) {
            node.write(rpc,
                    new LeaseEdit.Grant(lease, OWN_LEASE_MILLIS, rpc.store().login().user()),
                    granted -> join(((Result.Leased) granted.result()).id(), value, won));
            return;
        }
        var key = EtcdTerms
                .bytesOf(prefix().concat(ByteString.copyFromUtf8(Long.toString(lease, 16))));
        var get = new Txn.Get(new RangeRead(KeyRange.of(key)));
        var txn = new Txn(List.of(Txn.Compare.valueIs(key, value)), List.of(get),
                List.of(new Txn.Put(key, value, Traits.ofLease(lease)), get));
        node.withHistory(rpc, txn, range(),
                () -> rpc.store().write(txn, EtcdNode.TIMEOUT, rpc.cancellable(outcome -> {
                    // Also if the call has ended meanwhile, because a new key must go then.
                    if (outcome instanceof Outcome.Applied(Result.Branch branch, var at))
                        onJoined(((Result.Range) branch.results().getLast()).items().getFirst(), at,
                                branch.results().size() > 1, won);
                    else
                        rpc.fail(EtcdTerms.errorOf(outcome));
                })));
    }

    /// A key from an earlier call may hold the lock. So it goes with this call only once it is known to wait.
    private void onJoined(Item own, Revision at, boolean wasWritten, Consumer<KeyValue> won) {
        var mustGo = new AtomicBoolean(wasWritten && own.value().created().equals(at));
        var isSame = new Txn.Compare(KeyRange.of(own.key()), Txn.Target.CREATED, Txn.Relation.EQUAL,
                own.value().created().number(), Bytes.EMPTY);
        var removal = new Txn(List.of(isSame), List.of(new Txn.Delete(isSame.range(), false)),
                List.of());
        rpc.onEnd(() -> {
            if (mustGo.get()) rpc.store().write(removal, EtcdNode.TIMEOUT, _ -> {
            });
        });
        node.tell(at);
        rpc.guard(() -> awaitTurn(EtcdTerms.keyValueOf(own, true), () -> mustGo.set(true), key -> {
            mustGo.set(false);
            won.accept(key);
        }));
    }

    /// Each client waits only for the key before its own, so a release wakes one of them.
    private void awaitTurn(KeyValue own, Runnable onWaiting, Consumer<KeyValue> won) {
        find(byCreation(RangeRequest.SortOrder.DESCEND).setKeysOnly(true)
                .setMaxCreateRevision(own.getCreateRevision() - 1), before -> {
                    if (before.getKvsCount() == 0) {
                        requireStillThere(own, won);
                        return;
                    }
                    onWaiting.run();
                    awaitChange(KeyRange.of(EtcdTerms.bytesOf(before.getKvs(0).getKey())),
                            EtcdTerms.revisionOf(before.getHeader().getRevision()),
                            _ -> awaitTurn(own, onWaiting, won));
                });
    }

    private void requireStillThere(KeyValue own, Consumer<KeyValue> then) {
        node.read(rpc, new Read.Fetch(EtcdTerms.bytesOf(own.getKey()), false), node.local(),
                read -> {
                    var created = EtcdTerms.revisionOf(own.getCreateRevision());
                    if (((Result.Range) read.result()).items().stream()
                            .noneMatch(item -> item.value().created().equals(created)))
                        throw RpcError.Code.UNKNOWN.error("mutex: session is expired");
                    then.accept(own);
                });
    }

    /// Passes on a response with the oldest key, or with none.
    ///
    /// @param at null for the newest revision
    void findOldest(Consistency consistency, @Nullable Revision at, Consumer<RangeResponse> done) {
        var request = byCreation(RangeRequest.SortOrder.ASCEND)
                .setRevision(at == null ? 0 : EtcdTerms.numberOf(at));
        new RangeAnswer(node, rpc, RangeSelection.of(request.build()), consistency).collect(done);
    }

    private void find(RangeRequest.Builder request, Consumer<RangeResponse> done) {
        new RangeAnswer(node, rpc, RangeSelection.of(request.build()), node.local()).collect(done);
    }

    private RangeRequest.Builder byCreation(RangeRequest.SortOrder order) {
        return RangeRequest.newBuilder().setKey(prefix()).setRangeEnd(EtcdTerms.endOf(range()))
                .setSortTarget(RangeRequest.SortTarget.CREATE).setSortOrder(order).setLimit(1);
    }

    /// @param changed told the revision of the first change; null if the history has lost it
    void awaitChange(KeyRange keys, Revision after, Consumer<@Nullable Revision> changed) {
        awaitChange(new ChangesRead(keys, HistoryPosition.after(after)), changed);
    }

    private void awaitChange(ChangesRead read, Consumer<@Nullable Revision> changed) {
        rpc.store().read(read, Consistency.LOCAL, WAIT, rpc.<Outcome>guarded(outcome -> {
            if (outcome.isSafeToRetry()) {
                rpc.later(RETRY, () -> awaitChange(read, changed));
            } else if (outcome instanceof Outcome.Refused(Refusal.Compacted _)) {
                changed.accept(null);
            } else {
                var changes = (Result.Changes) EtcdTerms.applied(outcome).result();
                if (changes.events().isEmpty())
                    awaitChange(new ChangesRead(read.range(), changes.through()), changed);
                else
                    changed.accept(changes.events().getFirst().revision());
            }
        }));
    }
}
