package org.bellwether.server;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Settings;
import org.bellwether.contract.Backup;
import org.bellwether.contract.ClusterEvent;
import org.bellwether.contract.Comparison;
import org.bellwether.contract.HistoryState;
import org.bellwether.contract.KeyStatistics;
import org.bellwether.contract.KeyValueStore;
import org.bellwether.contract.Listing;
import org.bellwether.contract.NodeView;
import org.jspecify.annotations.Nullable;

/// The store of a node that waits for a cluster: it has no data, and refuses every request.
///
/// @param self the node, with a provisional ID
record WaitingStore(Member self, Limits limits, String reason) implements KeyValueStore {
    private static final ClusterId NO_CLUSTER = new ClusterId(new UUID(0, 0));

    private Outcome.Overloaded refusal() {
        return new Outcome.Overloaded(Busy.NOT_READY, reason);
    }

    @Override
    public void write(Command command, Ack ack, Duration timeout,
            Consumer<? super Outcome> reply) {
        reply.accept(refusal());
    }

    @Override
    public void read(Read read, Consistency consistency, Duration timeout,
            Consumer<? super Outcome> reply) {
        reply.accept(refusal());
    }

    @Override
    public void list(Bytes prefix, Consistency consistency, Duration timeout,
            Consumer<? super Listing> opened, Consumer<? super Outcome> refused) {
        refused.accept(refusal());
    }

    @Override
    public @Nullable Backup backup() {
        return null;
    }

    @Override
    public void compare(long index, Duration timeout, Consumer<? super Comparison> opened,
            Consumer<String> refused) {
        refused.accept(reason);
    }

    @Override
    public NodeView node() {
        return new NodeView(self, false, null, 0, false, Revision.NONE, 0, null, reason);
    }

    @Override
    public ClusterView cluster() {
        return new ClusterView(NO_CLUSTER, 0, null, 0, false, List.of(), Duration.ZERO,
                List.of(reason));
    }

    @Override
    public List<ClusterEvent> events(long after) {
        return List.of();
    }

    @Override
    public long elapsedMillis() {
        return 0;
    }

    @Override
    public long clusterMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public @Nullable Backup backupWithCaKeys() {
        return null;
    }

    @Override
    public Outcome.Overloaded backupRefusal() {
        return refusal();
    }

    @Override
    public long stalledNanos() {
        return Long.MAX_VALUE;
    }

    @Override
    public @Nullable KeyStatistics statistics() {
        return null;
    }

    @Override
    public SecurityRecord security() {
        return SecurityRecord.NONE;
    }

    @Override
    public Settings settings() {
        return Settings.DEFAULT;
    }

    @Override
    public List<NodeId> smallestHeaps() {
        return List.of();
    }

    @Override
    public Limits writeLimits() {
        return limits();
    }

    @Override
    public HistoryState historyOf(KeyRange range) {
        return HistoryState.FORBIDDEN;
    }

    @Override
    public boolean isLeaseOf(long id, String user) {
        return false;
    }
}
