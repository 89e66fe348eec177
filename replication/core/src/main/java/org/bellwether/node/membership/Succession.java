package org.bellwether.node.membership;

import java.util.Comparator;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Placement;
import org.bellwether.api.RespAddresses;
import org.bellwether.raft.Membership;
import org.jspecify.annotations.Nullable;

/// The membership changes by which a node with an empty disk replaces the member that had its peer
/// address (ADR 8).
///
/// The *successor* joins as a learner with a new ID, because the votes and acknowledgements of its
/// *predecessor* are lost. It takes the name at once, so that its logs and metrics have only one.
/// A predecessor without a vote is removed by the same change. A voter stays, under another name,
/// until the successor has caught up; if it returns before, it keeps its place.
final class Succession {
    private static final String RETIRED = "-old";
    /// Leaves room for the suffix and a number.
    private static final int STEM_CHARS_MAX = 56;

    private Succession() {}

    /// Returns the members at this address, which must be silent. There are two if a successor has
    /// lost its disk too; it comes first, then voters.
    static List<Member> predecessorsAt(Membership membership, Address peer) {
        return membership.members().stream().filter(member -> member.peer().equals(peer))
                .sorted(Comparator.comparing((Member member) -> member.replaces() == null)
                        .thenComparing(member -> !member.voter()))
                .toList();
    }

    /// Adds the successor.
    ///
    /// @param predecessors from [#predecessorsAt]; not empty
    static Membership begin(Membership membership, List<Member> predecessors, NodeId id,
            Command.Join join) {
        var last = predecessors.getFirst();
        var name = join.name().isEmpty() ? last.name() : join.name();
        var next = membership;
        for (var predecessor : predecessors) {
            if (!predecessor.voter()) {
                next = next.without(predecessor.id());
            } else if (predecessor.name().equals(name)) {
                next = next.withName(predecessor.id(), freeRetiredName(next, name));
            }
        }
        // The zone is a guess until the node announces its own.
        var placement = new Placement(last.placement().zone(), dutyOf(join));
        return next.withLearner(new Member(id, name, false, join.peer(), join.http(),
                RespAddresses.NONE, placement, last.voter() ? last.id() : last.replaces()),
                join.nonce());
    }

    static Placement.Duty dutyOf(Command.Join join) {
        return join.standby() ? Placement.Duty.STANDBY : Placement.Duty.REGULAR;
    }

    /// Returns the member that this one replaces; null if there is none, or if it has been removed.
    static @Nullable Member predecessorOf(Membership membership, Member member) {
        var id = member.replaces();
        return id == null ? null : membership.find(id);
    }

    /// Removes a learner. If it has taken the name of a predecessor, that one gets it back.
    static Membership withoutLearner(Membership membership, Member learner) {
        var predecessor = predecessorOf(membership, learner);
        var next = membership.without(learner.id());
        return predecessor != null && predecessor.name().startsWith(retiredName(learner.name()))
                ? next.withName(predecessor.id(), learner.name())
                : next;
    }

    private static String retiredName(String name) {
        return name.substring(0, Math.min(name.length(), STEM_CHARS_MAX)) + RETIRED;
    }

    private static String freeRetiredName(Membership membership, String name) {
        var taken = membership.members().stream().map(Member::name).toList();
        var free = retiredName(name);
        for (int number = 2; taken.contains(free); number++)
            free = retiredName(name) + number;
        return free;
    }
}
