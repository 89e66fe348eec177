package org.bellwether.legacy;

import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.machine.LegacyEntries;
import org.bellwether.machine.Machine;
import org.bellwether.machine.RunningEntry;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.node.membership.LeaderTerm;
import org.bellwether.node.requests.Write;
import org.bellwether.node.writes.EntryMaker;
import org.bellwether.node.writes.LegacyWrites;
import org.bellwether.request.RequestPart;
import org.bellwether.request.RulesVersion;
import org.jspecify.annotations.Nullable;

/// The rules up to version 4, as the wiring gives them to a state machine and to a node.
public enum LegacyRules implements LegacyEntries, LegacyWrites {
    ALL;

    @Override
    public RunningEntry begin(RunningEntry.Start start, byte[] payload, TurnBudget budget) {
        return new CommandEntry(start, payload, budget);
    }

    @Override
    public EntryMaker entryMaker(LeaderParts parts, LeaderTerm leading) {
        return new CommandEntryMaker(parts, leading);
    }

    @Override
    public Command inCurrentRules(Command command, Machine machine) {
        if (hasCollections(machine)) return command;
        var calls = machine.calls();
        if (command instanceof Command.Transaction(var watches, var steps)) {
            return new Command.Transaction(watches,
                    steps.stream().map(step -> beforeCollections(step, calls)).toList());
        }
        return command instanceof Step step ? (Command) beforeCollections(step, calls) : command;
    }

    /// Without collections and databases, `FLUSHDB` deletes all keys, and every value is plain.
    @Override
    public Step beforeCollections(Step step, CallTable calls) {
        if (step instanceof Read.Describe(var key)) return new Read.Get(key);
        if (step instanceof Read.Inspect(var key)) return new Read.Get(key);
        var call = new RequestPart(0, step).call();
        var replacement = call == null ? null : calls.definitionOf(call).beforeCollections(call);
        return replacement == null ? step : replacement;
    }

    @Override
    public boolean allowsUploads(Machine machine) {
        return hasCollections(machine);
    }

    /// A new cluster gets the newest rules before its first write.
    private static boolean hasCollections(Machine machine) {
        return machine.version() >= RulesVersion.V4 || machine.isNew();
    }

    /// Every release reads the commands of version 3.
    @Override
    public @Nullable Refusal refusalToForward(Write write, Machine machine) {
        boolean isTooNew = write.version > RulesVersion.V3 && write.version > machine.version()
                && !machine.isNew();
        return isTooNew ? Machine.needsNewerRules(write.version, machine.version()) : null;
    }

    @Override
    public Result shorten(Result result, long excessBytes, int outcomeBytesMax) {
        return new ReplyShortener(outcomeBytesMax).shortened(result, excessBytes);
    }
}
