package org.bellwether.etcd.admin;

import com.google.protobuf.Message;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.api.Outcome;
import org.bellwether.etcd.proto.MemberListRequest;
import org.bellwether.etcd.proto.MemberListResponse;
import org.bellwether.etcd.proto.MemberRemoveRequest;
import org.bellwether.etcd.proto.MoveLeaderRequest;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.AnnouncedPorts;
import org.bellwether.frontend.connections.RequestStatistics;

/// etcd's service Cluster, and the call that moves the leader.
public final class ClusterService {
    private static final String NAME = "etcdserverpb.Cluster/";
    private static final String JOINING = "a node joins with `bell serve --join`, gets its vote by"
            + " itself, and announces new addresses at its start";

    private final EtcdNode node;

    public ClusterService(EtcdNode node) {
        this.node = node;
    }

    public void addTo(RpcRoutes routes) {
        var other = RequestStatistics.Operation.OTHER;
        routes.add(NAME + "MemberList",
                RpcMethod.unary(other, MemberListRequest.getDefaultInstance(), this::list)
                        .withoutLogin(),
                "cluster/member/list");
        routes.add(NAME + "MemberRemove",
                RpcMethod.unary(other, MemberRemoveRequest.getDefaultInstance(), this::remove),
                "cluster/member/remove");
        for (var verb : List.of("Add", "Update", "Promote")) {
            routes.add(NAME + "Member" + verb, RpcMethod.unimplemented(JOINING),
                    "cluster/member/" + verb.toLowerCase(Locale.ROOT));
        }
        routes.add("etcdserverpb.Maintenance/MoveLeader",
                RpcMethod.unary(other, MoveLeaderRequest.getDefaultInstance(), this::moveLeader),
                "maintenance/transfer-leadership");
    }

    /// Patroni asks for the members before it logs in.
    private void list(Rpc rpc, MemberListRequest request) {
        if (request.getLinearizable())
            node.whenCaughtUp(rpc, _ -> rpc.answer(members()));
        else
            rpc.answer(members());
    }

    private MemberListResponse members() {
        var scheme = node.security().requiresLogin() ? "https://" : "http://";
        var response = MemberListResponse.newBuilder()
                .setHeader(node.header().toBuilder().clearRevision());
        for (var peer : node.store().cluster().members()) {
            var member = peer.member();
            var entry = response.addMembersBuilder().setID(EtcdTerms.idOf(member.id().uuid()))
                    .setName(member.name()).addPeerURLs(scheme + member.peer())
                    .setIsLearner(!member.voter());
            var address = AnnouncedPorts.of(member.id(), node.store().settings())
                    .get(EtcdTerms.PROTOCOL);
            if (address != null) entry.addClientURLs(scheme + address);
        }
        return response.build();
    }

    private Optional<Member> find(long id) {
        return node.store().cluster().members().stream().map(ClusterView.Peer::member)
                .filter(member -> EtcdTerms.idOf(member.id().uuid()) == id).findFirst();
    }

    private void remove(Rpc rpc, MemberRemoveRequest request) {
        var member = find(request.getID()).orElseThrow(RpcError.Known.MEMBER_NOT_FOUND::error);
        change(rpc, new Command.Remove(member.id()), this::members);
    }

    private void moveLeader(Rpc rpc, MoveLeaderRequest request) {
        var member = find(request.getTargetID()).filter(Member::voter)
                .orElseThrow(RpcError.Known.BAD_TRANSFEREE::error);
        change(rpc, new Command.Transfer(member.id()), node::headerOnly);
    }

    /// The client's own store notes the change in the audit log.
    private static void change(Rpc rpc, Command.Change change, Supplier<Message> response) {
        rpc.store().write(change, EtcdNode.TIMEOUT, rpc.<Outcome>guarded(outcome -> {
            EtcdTerms.applied(outcome);
            rpc.answer(response.get());
        }));
    }
}
