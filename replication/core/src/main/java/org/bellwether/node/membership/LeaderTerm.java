package org.bellwether.node.membership;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.NodeId;
import org.bellwether.machine.Layers;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.time.ClusterTime;
import org.bellwether.node.time.ExpiredRows;
import org.bellwether.node.time.ExpiryPace;
import org.bellwether.node.time.MachineUpgrade;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;

/// The duties of a leader, and what only a leader knows. Each term gets a new object, so nothing of an earlier
/// term remains.
public final class LeaderTerm {
    private final Leadership leadership;
    private final MembershipChanges changes;
    private final MachineUpgrade upgrade;
    private final ClusterTime time;
    private final ExpiredRows expired;
    private final ExpiryPace expiryPace = new ExpiryPace();

    public LeaderTerm(Leadership leadership, MembershipChanges changes, MachineUpgrade upgrade,
            ClusterTime time, ExpiredRows expired) {
        this.leadership = leadership;
        this.changes = changes;
        this.upgrade = upgrade;
        this.time = time;
        this.expired = expired;
    }

    /// Whether writes may be appended. A new leader first sets its clock and, below the floor, the
    /// cluster version; that takes a round trip.
    public boolean acceptsWrites(Raft raft) {
        return time.isSet(raft) && !upgrade.isUrgent();
    }

    /// Whether writes must wait briefly, so that a learner can catch up. It changes only at a tick.
    public boolean pausesForLearner() {
        return changes.pace().holdsWrites();
    }

    /// Returns the time for the next entry.
    public Stamp stamp() {
        return time.stamp();
    }

    public ExpiryPace expiryPace() {
        return expiryPace;
    }

    /// See [ExpiredRows#find].
    public List<Bytes> findExpired(Layers layers, Stamp now, int countMax) {
        return expired.find(layers, now, countMax);
    }

    /// Takes changes of the membership, transfers of leadership, and requests for new rules.
    public void change(Raft raft, List<PendingWrite> writes) {
        var transfers = new ArrayList<PendingWrite>(0);
        for (var write : writes) {
            if (write.command.change instanceof Command.Transfer) {
                transfers.add(write);
            } else if (write.command.change instanceof Command.Upgrade) {
                upgrade.request(raft, write);
            } else {
                changes.add(write);
            }
        }
        for (var transfer : transfers)
            leadership.handOver(transfer);
        if (!changes.isEmpty()) changes.advance(raft);
    }

    /// Receives the newest version of the state machine that a node knows.
    public void reported(NodeId from, int machineVersionMax) {
        upgrade.reported(from, machineVersionMax);
    }

    public void disconnected(NodeId peer) {
        upgrade.disconnected(peer);
    }

    /// Whether [#upgradeMachine] should be called soon: writes wait for it.
    public boolean isUpgradeUrgent() {
        return upgrade.isUrgent();
    }

    public void upgradeMachine(Raft raft) {
        upgrade.advance(raft);
    }

    /// See [MachineUpgrade#stopBesideOlderRelease].
    public void stopBesideOlderRelease(Raft raft, long nowNanos) {
        upgrade.stopBesideOlderRelease(raft, nowNanos);
    }

    /// See [MachineUpgrade#isOutdated].
    public boolean isOutdated(Raft raft, byte[] marker) {
        return upgrade.isOutdated(raft, marker);
    }

    /// See [MachineUpgrade#markerDropped].
    public void markerDropped(byte[] marker) {
        upgrade.markerDropped(marker);
    }

    public void onTick(Raft raft) {
        changes.pace().onTick(raft);
        expired.removeExpired(raft, expiryPace);
    }

    public void onHeartbeat(Raft raft, long nowNanos) {
        changes.expire(nowNanos);
        upgrade.expire(nowNanos);
        upgrade.advance(raft);
        changes.onHeartbeat(raft, leadership.peers(raft), nowNanos);
        if (changes.needsSuccessor(raft)) leadership.handOverBeforeLosingVote(raft);
    }

    /// The term is over: returns the changes that were not made.
    public List<PendingWrite> end() {
        var pending = new ArrayList<>(changes.takeAll());
        pending.addAll(upgrade.takeRequests());
        return pending;
    }
}
