package org.bellwether.node.writes;

import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.machine.Machine;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.Write;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// What a node needs to take writes while its cluster has rules up to version 4: during a rolling
/// upgrade, and until a new cluster has applied its first marker. Used on the loop only.
public interface LegacyWrites {
    /// The parts of the node with which an [EntryMaker] works.
    record LeaderParts(LocalState state, Limits limits, NodeContext context, Raft raft, Inbox inbox,
            AppendedWrites appended, WriteSafeguards safeguards) {}

    EntryMaker entryMaker(LeaderParts parts, LeaderTerm leading);

    /// Returns a command with the same effect that the rules in effect support, or the command
    /// itself.
    Command inCurrentRules(Command command, Machine machine);

    /// Whether the rules in effect can store a large value.
    boolean allowsUploads(Machine machine);

    /// Returns the refusal of a write that the leader's binary may be unable to read; otherwise
    /// null.
    @Nullable
    Refusal refusalToForward(Write write, Machine machine);

    /// Returns a smaller result for an applied write whose outcome exceeds the limit of a message.
    Result shorten(Result result, long excessBytes, int outcomeBytesMax);
}
