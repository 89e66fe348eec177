package org.bellwether.etcd.keys;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.etcd.proto.CampaignResponse;
import org.bellwether.etcd.proto.CandidateRequest;
import org.bellwether.etcd.proto.LeaderKey;
import org.bellwether.etcd.proto.LeaderRequest;
import org.bellwether.etcd.proto.LeaderResponse;
import org.bellwether.etcd.proto.LockResponse;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.UnlockRequest;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.connections.RequestStatistics;
import org.jspecify.annotations.Nullable;

/// etcd's services Lock and Election, which both are a [CandidateQueue].
public final class LockService {
    private static final String LOCK = "v3lockpb.Lock/";
    private static final String ELECTION = "v3electionpb.Election/";

    private final EtcdNode node;
    private final Map<ByteString, LockWaiters> waiting = new HashMap<>();

    public LockService(EtcdNode node) {
        this.node = node;
    }

    public void addTo(RpcRoutes routes) {
        var other = RequestStatistics.Operation.OTHER;
        var candidate = CandidateRequest.getDefaultInstance();
        var leader = LeaderRequest.getDefaultInstance();
        routes.add(LOCK + "Lock", RpcMethod.unary(other, candidate, this::lock), "lock/lock");
        routes.add(LOCK + "Unlock",
                RpcMethod.unary(other, UnlockRequest.getDefaultInstance(), this::unlock),
                "lock/unlock");
        routes.add(ELECTION + "Campaign", RpcMethod.unary(other, candidate, this::campaign),
                "election/campaign");
        routes.add(ELECTION + "Proclaim", RpcMethod.unary(other, leader, this::proclaim),
                "election/proclaim");
        routes.add(ELECTION + "Resign", RpcMethod.unary(other, leader, this::resign),
                "election/resign");
        routes.add(ELECTION + "Leader", RpcMethod.unary(other, candidate, this::leader),
                "election/leader");
        routes.add(ELECTION + "Observe", RpcMethod.streaming(candidate,
                (rpc, request) -> observe(queueOf(rpc, request), null, 0)), "election/observe");
    }

    private CandidateQueue queueOf(Rpc rpc, CandidateRequest request) {
        return new CandidateQueue(node, rpc, request.getName(), waiting);
    }

    private void lock(Rpc rpc, CandidateRequest request) {
        queueOf(rpc, request).join(request.getLease(), Bytes.EMPTY, own -> rpc.answer(
                LockResponse.newBuilder().setHeader(node.header()).setKey(own.getKey()).build()));
    }

    private void unlock(Rpc rpc, UnlockRequest request) {
        node.write(rpc, new Command.Delete(EtcdTerms.keyOf(request.getKey())),
                _ -> rpc.answer(node.headerOnly()));
    }

    private void campaign(Rpc rpc, CandidateRequest request) {
        queueOf(rpc, request).join(request.getLease(), EtcdTerms.bytesOf(request.getValue()),
                own -> rpc.answer(CampaignResponse.newBuilder().setHeader(node.header())
                        .setLeader(LeaderKey.newBuilder().setName(request.getName())
                                .setKey(own.getKey()).setRev(own.getCreateRevision())
                                .setLease(own.getLease()))
                        .build()));
    }

    private void proclaim(Rpc rpc, LeaderRequest request) {
        writeAsLeader(rpc, request, key -> new Txn.Put(key, EtcdTerms.bytesOf(request.getValue()),
                Traits.ofLease(request.getLeader().getLease())), succeeded -> {
                    if (!succeeded) throw RpcError.Code.UNKNOWN.error("election: not leader");
                    rpc.answer(node.headerOnly());
                });
    }

    private void resign(Rpc rpc, LeaderRequest request) {
        writeAsLeader(rpc, request, key -> new Txn.Delete(KeyRange.of(key), false),
                _ -> rpc.answer(node.headerOnly()));
    }

    /// @param done told whether the key was still the one that had won
    private void writeAsLeader(Rpc rpc, LeaderRequest request, Function<Bytes, Txn.Op> change,
            Consumer<Boolean> done) {
        if (!request.hasLeader())
            throw RpcError.Code.UNKNOWN.error("\"leader\" field must be provided");
        var key = EtcdTerms.keyOf(request.getLeader().getKey());
        var isSame = new Txn.Compare(KeyRange.of(key), Txn.Target.CREATED, Txn.Relation.EQUAL,
                Math.max(1, request.getLeader().getRev() - 1), Bytes.EMPTY);
        node.write(rpc, new Txn(List.of(isSame), List.of(change.apply(key)), List.of()),
                applied -> done.accept(((Result.Branch) applied.result()).succeeded()));
    }

    private void leader(Rpc rpc, CandidateRequest request) {
        queueOf(rpc, request).findOldest(Consistency.LINEARIZABLE, null, oldest -> {
            if (oldest.getKvsCount() == 0) throw RpcError.Code.UNKNOWN.error("election: no leader");
            rpc.answer(responseOf(oldest));
        });
    }

    private static LeaderResponse responseOf(RangeResponse oldest) {
        return LeaderResponse.newBuilder().setHeader(oldest.getHeader()).setKv(oldest.getKvs(0))
                .build();
    }

    /// Looks at the queue at each change of the leader's key, so no proclamation is missed.
    ///
    /// @param at   null for the newest revision
    /// @param sent the revision of the last key that the client has
    private void observe(CandidateQueue queue, @Nullable Revision at, long sent) {
        var rpc = queue.rpc();
        queue.findOldest(at == null ? Consistency.LINEARIZABLE : Consistency.LOCAL, at, oldest -> {
            long present = oldest.getKvsCount() == 0 ? 0 : oldest.getKvs(0).getModRevision();
            if (present != 0 && present != sent) rpc.send(responseOf(oldest));
            var seen = at == null ? EtcdTerms.revisionOf(oldest.getHeader().getRevision()) : at;
            var decisive = present == 0
                    ? queue.range()
                    : KeyRange.of(EtcdTerms.bytesOf(oldest.getKvs(0).getKey()));
            rpc.whenWritable(() -> queue.awaitChange(decisive, seen,
                    next -> observe(queue, next, present)));
        });
    }
}
