package org.bellwether.etcd.admin;

import java.util.List;
import java.util.zip.CRC32C;
import org.bellwether.api.ClusterView;
import org.bellwether.api.KeyRange;
import org.bellwether.api.RangeRead;
import org.bellwether.etcd.proto.AlarmRequest;
import org.bellwether.etcd.proto.AlarmResponse;
import org.bellwether.etcd.proto.HashResponse;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.RevisionRequest;
import org.bellwether.etcd.proto.StatusResponse;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.etcd.store.RangePages;
import org.bellwether.frontend.connections.RequestStatistics;

/// etcd's service Maintenance, and its pages for versions and health.
public final class MaintenanceService {
    /// Kubernetes asks for the progress of watches only from 3.5.13 on. Patroni takes only digits and dots.
    static final String VERSION = "3.6.0";
    private static final String NAME = "etcdserverpb.Maintenance/";

    private final EtcdNode node;

    public MaintenanceService(EtcdNode node) {
        this.node = node;
    }

    public void addTo(RpcRoutes routes) {
        var other = RequestStatistics.Operation.OTHER;
        var none = NoFields.getDefaultInstance();
        var hash = RpcMethod.unary(other, RevisionRequest.getDefaultInstance(), this::hash);
        routes.add(NAME + "Status", RpcMethod.unary(other, none, (rpc, _) -> rpc.answer(status())),
                "maintenance/status");
        routes.add(NAME + "Alarm",
                RpcMethod.unary(other, AlarmRequest.getDefaultInstance(), this::alarm),
                "maintenance/alarm");
        routes.add(NAME + "Defragment", RpcMethod.unary(other, none, this::defragment),
                "maintenance/defragment");
        routes.add(NAME + "Hash", hash, "maintenance/hash");
        routes.add(NAME + "HashKV", hash, "maintenance/hashkv");
        routes.add(NAME + "Snapshot",
                RpcMethod.streaming(none, (rpc, _) -> SnapshotStream.begin(node, rpc)),
                "maintenance/snapshot");
        routes.addPage("/version", () -> new RpcRoutes.Page(true,
                "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%1$s\"}".formatted(VERSION)));
        routes.addPage("/livez", () -> health(true));
        for (var path : List.of("/health", "/readyz"))
            routes.addPage(path, () -> health(node.store().node().notReady() == null));
    }

    private static RpcRoutes.Page health(boolean isWell) {
        return new RpcRoutes.Page(isWell, "{\"health\":\"%s\",\"reason\":\"%s\"}".formatted(isWell,
                isWell ? "" : "RAFT NO LEADER"));
    }

    private StatusResponse status() {
        var self = node.store().node();
        var leader = self.leader();
        var statistics = node.store().statistics();
        var usage = statistics == null ? null : statistics.usage();
        // `etcdctl` divides by the size.
        long bytes = Math.max(1, usage == null ? 0 : usage.bytes());
        var status = StatusResponse.newBuilder().setHeader(node.header()).setVersion(VERSION)
                .setStorageVersion(VERSION).setDbSize(bytes).setDbSizeInUse(bytes)
                .setRaftIndex(self.appliedIndex()).setRaftAppliedIndex(self.appliedIndex())
                .setRaftTerm(self.term()).setIsLearner(!self.self().voter());
        if (leader == null)
            status.addErrors(RpcError.Known.NO_LEADER.text());
        else
            status.setLeader(EtcdTerms.idOf(leader.id().uuid()));
        return status.build();
    }

    /// A full disk is an alarm, which ends by itself.
    private void alarm(Rpc rpc, AlarmRequest request) {
        if (request.getAction() == AlarmRequest.Action.ACTIVATE)
            throw RpcError.Code.UNIMPLEMENTED.error("only a full disk raises an alarm");
        var response = AlarmResponse.newBuilder().setHeader(node.header());
        for (var peer : node.store().cluster().members()) {
            if (request.getAction() == AlarmRequest.Action.GET
                    && peer.troubles().contains(ClusterView.Trouble.DISK_FULL)) {
                response.addAlarmsBuilder().setAlarm(AlarmResponse.Kind.NOSPACE)
                        .setMemberID(EtcdTerms.idOf(peer.member().id().uuid()));
            }
        }
        rpc.answer(response.build());
    }

    /// The tables free their space by themselves.
    private void defragment(Rpc rpc, NoFields request) {
        EtcdNode.requireAdmin(rpc);
        rpc.answer(node.headerOnly());
    }

    /// Computes a checksum of the keys at one revision, which is equal on all nodes.
    private void hash(Rpc rpc, RevisionRequest request) {
        EtcdNode.requireAdmin(rpc);
        long number = request.getRevision();
        if (number > 0 && number < node.compacted()) throw RpcError.Known.COMPACTED.error();
        hash(rpc, new RangePages(node, rpc, KeyRange.ALL, node.local(),
                number > 0 ? EtcdTerms.revisionOf(number) : null), KeyRange.ALL, new CRC32C());
    }

    private void hash(Rpc rpc, RangePages pages, KeyRange part, CRC32C checksum) {
        pages.read(new RangeRead(part), page -> {
            for (var item : page.items())
                checksum.update(EtcdTerms.keyValueOf(item, item.hasValue()).toByteArray());
            var rest = page.rest();
            if (rest != null) {
                hash(rpc, pages, rest, checksum);
                return;
            }
            rpc.answer(HashResponse.newBuilder().setHeader(node.header())
                    .setHash((int) checksum.getValue())
                    .setCompactRevision(node.compacted() == 0 ? -1 : node.compacted())
                    .setHashRevision(EtcdTerms.numberOf(pages.revision())).build());
        });
    }
}
