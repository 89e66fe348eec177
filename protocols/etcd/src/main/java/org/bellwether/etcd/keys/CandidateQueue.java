package org.bellwether.etcd.keys;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
///
/// @param waiting the calls of this node, by the name for which they wait
record CandidateQueue(EtcdNode node, Rpc rpc, ByteString name,
        Map<ByteString, LockWaiters> waiting) {
    /// The time to live of the lease for a client that brings none.
    private static final long OWN_LEASE_MILLIS = 60_000;
    private static final Bytes UNUSED_VALUE = Bytes.utf8("\0no candidate");

    KeyRange range() {
        return KeyRange.withPrefix(EtcdTerms.bytesOf(prefix()));
    }

    private ByteString prefix() {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    /// Adds the key of a lease, and waits until it is the oldest. The key goes if the call ends before.
    void join(long lease, Bytes value, Consumer<KeyValue> won) {
        var refusal = rpc.store().refusalOf(new RangeRead(range()));
        if (refusal != null) throw EtcdTerms.errorOf(new Outcome.Refused(refusal));
        if (lease == Traits.NO_LEASE) {
            node.write(rpc,
                    new LeaseEdit.Grant(lease, OWN_LEASE_MILLIS, rpc.store().login().user()),
                    granted -> join(((Result.Leased) granted.result()).id(), value, won));
            return;
        }
        var key = EtcdTerms
                .bytesOf(prefix().concat(ByteString.copyFromUtf8(Long.toString(lease, 16))));
        var get = new Txn.Get(new RangeRead(KeyRange.of(key)));
        // A repeated call writes too, so that the late clean-up of an earlier one spares the key.
        var txn = new Txn(List.of(), List.of(new Txn.Put(key, value, Traits.ofLease(lease)), get),
                List.of());
        node.withHistory(rpc, txn, range(),
                () -> rpc.store().write(txn, EtcdNode.TIMEOUT, rpc.cancellable(outcome -> {
                    // Also if the call has ended meanwhile, because a new key must go then.
                    if (outcome instanceof Outcome.Applied(Result.Branch branch, var at))
                        onJoined(((Result.Range) branch.results().getLast()).items().getFirst(), at,
                                won);
                    else
                        rpc.fail(EtcdTerms.errorOf(outcome));
                })));
    }

    private void onJoined(Item own, Revision at, Consumer<KeyValue> won) {
        node.tell(at);
        var waiters = waiting.computeIfAbsent(name,
                _ -> new LockWaiters(node, range(), () -> waiting.remove(name)));
        var hasWon = new AtomicBoolean();
        rpc.onEnd(() -> {
            if (!hasWon.get()) withdraw(own);
        });
        waiters.add(rpc, own.value().created(), () -> requireStillThere(own, () -> {
            hasWon.set(true);
            won.accept(EtcdTerms.keyValueOf(own, true));
        }));
    }

    /// Deletes the key of a call that has ended, unless another call may have won with it: a later one
    /// that has written it, or an earlier one if no older key is left.
    private void withdraw(Item own) {
        var created = own.value().created();
        var conditions = new ArrayList<Txn.Compare>();
        conditions.add(new Txn.Compare(KeyRange.of(own.key()), Txn.Target.MODIFIED,
                Txn.Relation.EQUAL, own.value().modified().number(), Bytes.EMPTY));
        Txn.Op delete = new Txn.Delete(KeyRange.of(own.key()), false);
        if (!created.equals(own.value().modified())) {
            // A collection would count as an older key, but is no candidate. It fails this comparison.
            conditions.add(new Txn.Compare(range(), Txn.Target.VALUE, Txn.Relation.NOT_EQUAL, 0,
                    UNUSED_VALUE));
            var isOldest = new Txn.Compare(range(), Txn.Target.CREATED, Txn.Relation.GREATER,
                    created.number() - 1, Bytes.EMPTY);
            delete = new Txn.Nested(new Txn(List.of(isOldest), List.of(), List.of(delete)));
        }
        var removal = new Txn(conditions, List.of(delete), List.of());
        rpc.store().write(removal, EtcdNode.TIMEOUT, _ -> {
        });
    }

    /// The read is linearizable, because a lagging node still has the key of a lease that has ended.
    private void requireStillThere(Item own, Runnable then) {
        var fetch = new Read.Fetch(own.key(), false);
        rpc.store().read(fetch, Consistency.LINEARIZABLE, EtcdNode.TIMEOUT,
                rpc.<Outcome>guarded(outcome -> {
                    if (outcome.isSafeToRetry()) {
                        rpc.later(LockWaiters.RETRY, () -> requireStillThere(own, then));
                        return;
                    }
                    if (((Result.Range) EtcdTerms.applied(outcome).result()).items().stream()
                            .noneMatch(
                                    item -> item.value().created().equals(own.value().created())))
                        throw RpcError.Code.UNKNOWN.error("mutex: session is expired");
                    then.run();
                }));
    }

    /// Passes on a response with the oldest key, or with none.
    ///
    /// @param at null for the newest revision
    void findOldest(Consistency consistency, @Nullable Revision at, Consumer<RangeResponse> done) {
        var request = RangeRequest.newBuilder().setKey(prefix())
                .setRangeEnd(EtcdTerms.endOf(range()))
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND).setLimit(1)
                .setRevision(at == null ? 0 : EtcdTerms.numberOf(at));
        new RangeAnswer(node, rpc, RangeSelection.of(request.build()), consistency).collect(done);
    }

    /// @param changed told the revision of the first change; null if the history has lost it
    void awaitChange(KeyRange keys, Revision after, Consumer<@Nullable Revision> changed) {
        awaitChange(new ChangesRead(keys, HistoryPosition.after(after)), changed);
    }

    private void awaitChange(ChangesRead read, Consumer<@Nullable Revision> changed) {
        rpc.store().read(read, Consistency.LOCAL, LockWaiters.WAIT,
                rpc.<Outcome>guarded(outcome -> {
                    if (outcome.isSafeToRetry()) {
                        rpc.later(LockWaiters.RETRY, () -> awaitChange(read, changed));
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
