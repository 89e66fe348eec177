package org.bellwether.node.time;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.requests.PendingCall;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.TimeoutCheck;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Raft;
import org.bellwether.request.RulesVersion;

/// Raises the version of the state machine's rules. The leader appends an entry for it, so all nodes change at the same
/// position; there is no way back. This needs programs on all nodes that know the new rules, and an operator who asks for
/// it, or a day without an answer: see [UpgradeAnnouncement].
///
/// A node that is down delays this, since its program may be old. Only a new cluster begins with the newest
/// version that its leader knows.
public final class MachineUpgrade {
    private final Machine machine;
    private final ClusterTime time;
    private final UpgradeAnnouncement announcement;
    private final NodeContext context;
    /// The newest version that each node knows.
    private final Map<NodeId, Integer> knownVersions = new HashMap<>();
    private final List<PendingWrite> requests = new ArrayList<>();
    private int proposed;
    /// Whether this leader has announced the new version.
    private boolean isAnnounced;
    /// Whether the log may have an announcement of this leader that no later marker withdraws.
    private boolean isAnnouncementInLog;

    public MachineUpgrade(NodeId self, Machine machine, ClusterTime time, NodeContext context) {
        this.machine = machine;
        this.time = time;
        this.announcement = time.announcement();
        this.context = context;
        knownVersions.put(self, machine.versionMax());
    }

    /// Receives the newest version that a node knows.
    public void reported(NodeId from, int itsVersionMax) {
        knownVersions.put(from, itsVersionMax);
    }

    /// A node that has stopped may come back with another program.
    public void disconnected(NodeId peer) {
        knownVersions.remove(peer);
    }

    /// Returns the writes that the current version supports and refuses the others. Nodes with an old program
    /// could not read them in the log.
    public List<PendingWrite> admit(List<PendingWrite> writes) {
        int version = machine.version();
        var admitted = new ArrayList<PendingWrite>(writes.size());
        for (var write : writes) {
            if (write.command.version <= version)
                admitted.add(write);
            else
                write.answer(new Outcome.Refused(
                        Machine.needsNewerRules(write.command.version, version)));
        }
        return admitted;
    }

    /// Takes a request to put the newest rules into effect now. It is answered when this node has applied them.
    public void request(Raft raft, PendingWrite request) {
        var old = membersWithoutNewestVersion(raft.membership());
        if (old.isEmpty()) {
            requests.add(request);
            advance(raft);
        } else {
            request.answer(new Outcome.Refused(new Refusal.Conflict("not every node is known to"
                    + " support cluster version " + machine.versionMax()
                    + ": start this binary on "
                    + String.join(", ", old) + " first")));
        }
    }

    private List<String> membersWithoutNewestVersion(Membership list) {
        return list.members().stream()
                .filter(member -> knownVersions.getOrDefault(member.id(), 1) < machine.versionMax())
                .map(Member::name).toList();
    }

    /// Announces or raises the version if all members know a newer one.
    public void advance(Raft raft) {
        if (machine.version() >= machine.versionMax()) {
            PendingCall.answerAll(takeRequests(),
                    new Outcome.Applied(Result.Done.DONE, machine.revision()));
            return;
        }
        if (isAnyNodeOld(raft.membership())) {
            announcement.withdraw();
            isAnnounced = false;
        }
        // Entries that are not applied yet may contain writes, or another version.
        if (!time.isSet(raft) || !context.logHasRoom()) return;
        if (isFirstPending()) {
            raise(machine.versionMax());
            return;
        }
        int common = versionKnownToAll(raft.membership());
        if (common <= machine.version()) {
            if (!isAnnounced) withdrawInLog();
        } else if (!requests.isEmpty() || isAnnounced && announcement.isDue(time.stamp())) {
            raise(common);
        } else if (!isAnnounced) {
            announce();
        }
    }

    /// The announcement of an earlier leader does not count: the previous program may have run since.
    private void announce() {
        announcement.withdraw();
        isAnnounced = propose(machine.version());
        isAnnouncementInLog |= isAnnounced;
    }

    private void withdrawInLog() {
        // No marker can name version 1.
        if (isAnnouncementInLog && machine.version() >= RulesVersion.V3)
            isAnnouncementInLog = !propose(machine.version() - 1);
    }

    private void raise(int version) {
        if (version > proposed && propose(version)) proposed = version;
    }

    private boolean propose(int version) {
        var stamp = time.stampOf(Math.max(version, machine.version()));
        return context.propose(Payload.upgrade(version, stamp));
    }

    /// Whether a marker would raise the version, although a node has stopped or was rolled back
    /// while it waited.
    public boolean isOutdated(Raft raft, byte[] marker) {
        return Payload.isUpgrade(marker) && !isFirstPending() && Payload.versionOf(marker) > Math
                .max(machine.version(), versionKnownToAll(raft.membership()));
    }

    /// Takes back a marker that was accepted during a slow write, but was not appended.
    /// [#advance] decides again once there is space, because a node may be rolled back by then.
    public void markerDropped(byte[] marker) {
        if (!Payload.isUpgrade(marker)) return;
        int version = Payload.versionOf(marker);
        if (version > machine.version()) {
            proposed = 0;
        } else if (version == machine.version()) {
            isAnnounced = false;
        } else {
            isAnnouncementInLog = true;
        }
    }

    /// Answers the requests whose time is over.
    public void expire(long nowNanos) {
        PendingCall.expire(requests, TimeoutCheck.ofDeadlines(nowNanos),
                new Outcome.Unknown("the upgrade of the cluster version timed out;"
                        + " `bell status` shows whether it has happened"));
    }

    /// Returns the unanswered requests, and forgets them.
    public List<PendingWrite> takeRequests() {
        var taken = List.copyOf(requests);
        requests.clear();
        return taken;
    }

    /// Whether a new cluster still has to get its first version. That takes a round trip after the first election.
    public boolean isFirstPending() {
        return machine.version() < machine.versionMax() && machine.isNew();
    }

    private int versionKnownToAll(Membership list) {
        int common = Integer.MAX_VALUE;
        for (var member : list.members())
            common = Math.min(common, knownVersions.getOrDefault(member.id(), 1));
        return common;
    }

    /// A node that has not reported since the election may be new.
    private boolean isAnyNodeOld(Membership list) {
        return list.members().stream().anyMatch(member -> knownVersions
                .getOrDefault(member.id(), Integer.MAX_VALUE) <= machine.version());
    }
}
