package org.bellwether.etcd.keys;

import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.bellwether.api.Bytes;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.etcd.proto.HeaderOnly;
import org.bellwether.etcd.proto.LeaseGrantRequest;
import org.bellwether.etcd.proto.LeaseListResponse;
import org.bellwether.etcd.proto.LeaseRequest;
import org.bellwether.etcd.proto.LeaseResponse;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.security.Permission;

/// etcd's service Lease. It counts in seconds.
public final class LeaseService {
    /// With etcd's default timing, a shorter lease gets this time.
    public static final long TTL_MIN = 2;
    private static final String NAME = "etcdserverpb.Lease/";
    private static final int RENEWAL_ATTEMPTS_MAX = 3;
    private static final int RENEWALS_PER_STREAM_MAX = 256;

    private final EtcdNode node;

    public LeaseService(EtcdNode node) {
        this.node = node;
    }

    public void addTo(RpcRoutes routes) {
        var write = RequestStatistics.Operation.WRITE;
        var read = RequestStatistics.Operation.READ;
        var request = LeaseRequest.getDefaultInstance();
        routes.add(NAME + "LeaseGrant",
                RpcMethod.unary(write, LeaseGrantRequest.getDefaultInstance(), this::grant),
                "lease/grant");
        routes.add(NAME + "LeaseRevoke", RpcMethod.unary(write, request, this::revoke),
                "lease/revoke", "kv/lease/revoke");
        routes.add(NAME + "LeaseKeepAlive", RpcMethod.conversation(request, Renewals::new),
                "lease/keepalive");
        routes.add(NAME + "LeaseTimeToLive", RpcMethod.unary(read, request, this::describe),
                "lease/timetolive", "kv/lease/timetolive");
        routes.add(NAME + "LeaseLeases",
                RpcMethod.unary(read, NoFields.getDefaultInstance(), (rpc, _) -> list(rpc)),
                "lease/leases", "kv/lease/leases");
    }

    /// @throws RpcError if the time is too long
    public static LeaseEdit.Grant grantOf(LeaseGrantRequest request, String owner) {
        if (request.getTTL() > Limits.LEASE_MILLIS_MAX / 1_000)
            throw RpcError.Known.TTL_TOO_LARGE.error();
        return new LeaseEdit.Grant(request.getID(), Math.max(TTL_MIN, request.getTTL()) * 1_000,
                owner);
    }

    private void grant(Rpc rpc, LeaseGrantRequest request) {
        node.tryWrite(rpc, grantOf(request, rpc.store().login().user()), outcome -> {
            if (outcome instanceof Outcome.Refused(Refusal.Conflict _) && request.getID() != 0)
                throw RpcError.Known.LEASE_EXISTS.error();
            var lease = leaseIn(outcome);
            rpc.answer(responseFor(lease.id()).setTTL(lease.ttlMillis() / 1_000).build());
        });
    }

    private static Result.Leased leaseIn(Outcome outcome) {
        return (Result.Leased) EtcdTerms.applied(outcome).result();
    }

    private static boolean hasEnded(Outcome outcome) {
        return outcome instanceof Outcome.Refused(Refusal.NoLease _);
    }

    private LeaseResponse.Builder responseFor(long id) {
        return LeaseResponse.newBuilder().setHeader(node.header()).setID(id);
    }

    private void revoke(Rpc rpc, LeaseRequest request) {
        node.write(rpc, new LeaseEdit.Revoke(request.getID(), rpc.store().leaseUser()),
                applied -> rpc.answer(
                        HeaderOnly.newBuilder().setHeader(node.header(applied.at())).build()));
    }

    private void describe(Rpc rpc, LeaseRequest request) {
        var store = rpc.store();
        node.tryWrite(rpc, new LeaseEdit.Describe(request.getID(), store.leaseUser()), outcome -> {
            var response = responseFor(request.getID()).setTTL(-1);
            if (!hasEnded(outcome)) {
                var lease = leaseIn(outcome);
                response.setTTL(lease.leftMillis() / 1_000)
                        .setGrantedTTL(lease.ttlMillis() / 1_000);
                for (var key : request.getKeys() ? lease.keys() : List.<Bytes>of()) {
                    if (store.access().allows(Permission.READ, key))
                        response.addKeys(EtcdTerms.stringOf(key));
                }
            }
            rpc.answer(response.build());
        });
    }

    private void list(Rpc rpc) {
        node.write(rpc, new LeaseEdit.Enumerate(rpc.store().leaseUser()), applied -> {
            var response = LeaseListResponse.newBuilder().setHeader(node.header());
            for (var each : ((Result.Batch) applied.result()).results())
                response.addLeases(LeaseListResponse.Lease.newBuilder()
                        .setID(((Result.Leased) each).id()));
            rpc.answer(response.build());
        });
    }

    /// Go's client renews all its leases on one stream, so renewals run side by side. They are answered
    /// in their order.
    private final class Renewals implements Rpc.Receiver {
        private final Rpc rpc;
        private final Queue<Renewal> running = new ArrayDeque<>(1);
        private boolean hasInputEnded;

        Renewals(Rpc rpc) {
            this.rpc = rpc;
        }

        @Override
        public void receive(Message request) {
            var renewal = new Renewal(((LeaseRequest) request).getID());
            running.add(renewal);
            boolean hasRoom = running.size() < RENEWALS_PER_STREAM_MAX;
            renew(renewal, 1);
            if (hasRoom) rpc.receiveNext();
        }

        /// A renewal can be repeated, so the stream outlives a leader.
        private void renew(Renewal renewal, int attempt) {
            if (rpc.store().login().hasEnded()) throw RpcError.Known.INVALID_TOKEN.error();
            node.tryWrite(rpc, new LeaseEdit.Renew(renewal.id, rpc.store().leaseUser()),
                    outcome -> {
                        if (outcome instanceof Outcome.Unknown && attempt < RENEWAL_ATTEMPTS_MAX) {
                            renew(renewal, attempt + 1);
                            return;
                        }
                        renewal.ttl = hasEnded(outcome)
                                ? 0
                                : Math.max(1, leaseIn(outcome).ttlMillis() / 1_000);
                        answerInOrder();
                    });
        }

        private void answerInOrder() {
            boolean wasFull = running.size() == RENEWALS_PER_STREAM_MAX;
            while (!running.isEmpty() && running.element().ttl != Renewal.UNANSWERED) {
                var renewal = running.remove();
                rpc.send(responseFor(renewal.id).setTTL(renewal.ttl).build());
            }
            if (wasFull && running.size() < RENEWALS_PER_STREAM_MAX) rpc.receiveNext();
            if (hasInputEnded && running.isEmpty()) rpc.finish();
        }

        @Override
        public void endOfInput() {
            hasInputEnded = true;
            answerInOrder();
        }
    }

    private static final class Renewal {
        static final long UNANSWERED = -1;

        final long id;
        long ttl = UNANSWERED;

        Renewal(long id) {
            this.id = id;
        }
    }
}
