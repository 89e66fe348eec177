package org.bellwether.node;

import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.machine.Machine;
import org.bellwether.machine.NoLegacyEntries;
import org.bellwether.machine.OpenEntry;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.Write;
import org.bellwether.node.writes.EntryMaker;
import org.bellwether.node.writes.LegacyWrites;
import org.bellwether.node.writes.ReservedSpace;
import org.bellwether.raft.Event;
import org.bellwether.raft.Raft;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// For clusters that begin with rules of version 5 or later: it only appends their first marker.
final class NoLegacyRules extends NoLegacyEntries implements LegacyWrites {
    @Override
    public EntryMaker entryMaker(LeaderParts parts, LeaderTerm leading) {
        return new MarkerMaker(parts.context());
    }

    @Override
    public Command inCurrentRules(Command command, Machine machine) {
        return command;
    }

    @Override
    public boolean allowsUploads(Machine machine) {
        return true;
    }

    @Override
    public @Nullable Refusal refusalToForward(Write write, Machine machine) {
        return null;
    }

    @Override
    public Result shorten(Result result, long excessBytes, int outcomeBytesMax) {
        throw new AssertionError("this test needs the legacy rules");
    }

    private record MarkerMaker(NodeContext context) implements EntryMaker {
        @Override
        public boolean appendMarker(Raft core, byte[] marker) {
            context.handle(new Event.Propose(List.of(marker)));
            return true;
        }

        @Override
        public boolean appendWrites(Raft core, boolean onlyForwarded,
                @Nullable ReservedSpace reserve) {
            throw new AssertionError("this test needs the legacy rules");
        }

        @Override
        public boolean appendRemoval(Raft core, Stamp stamp, List<Bytes> rowKeys) {
            throw new AssertionError("this test needs the legacy rules");
        }

        @Override
        public boolean appendEviction(Raft core, Consumer<OpenEntry> eviction) {
            return false;
        }
    }
}
