package org.bellwether.legacy;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Upload;
import org.bellwether.machine.call.CallCost;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.call.Growth;
import org.bellwether.request.RequestDescription;
import org.bellwether.request.RequestPart;
import org.jspecify.annotations.Nullable;

/// A part of a write that works on collections, as far as the time and the memory matter that it
/// takes.
record CallUse(int database, List<Bytes> keys, int arguments, int longestArgument,
        CallCost cost) {
    /// Returns those among the parts of a write; none for a usual `SET`.
    ///
    /// @throws IllegalArgumentException if a call is not in the table
    static List<CallUse> of(RequestDescription write, CallTable calls) {
        List<CallUse> uses = List.of();
        for (var part : write.parts()) {
            var use = of(part, calls);
            if (use == null) continue;
            if (uses.isEmpty()) uses = new ArrayList<>(1);
            uses.add(use);
        }
        return uses;
    }

    private static @Nullable CallUse of(RequestPart part, CallTable calls) {
        int database = part.database();
        var call = part.call();
        if (call != null) {
            int longest = 0;
            for (var argument : call.arguments())
                longest = Math.max(longest, argument.length());
            return new CallUse(database, call.keys(), call.arguments().size(), longest,
                    calls.definitionOf(call).cost(call));
        }
        if (part.request() instanceof Command.Copy copy) {
            return new CallUse(database, copy.keys(), 0, 0,
                    new CallCost(false, false, Growth.ofResult(part.keyUse())));
        }
        if (part.request() instanceof Command.Rename rename)
            return withoutWork(database, new Growth.Renames(rename.from(), rename.to()));
        return part.request() instanceof Upload.Finish
                ? withoutWork(database, new Growth.Unknown())
                : null;
    }

    private static CallUse withoutWork(int database, Growth growth) {
        return new CallUse(database, List.of(), 0, 0, new CallCost(true, false, growth));
    }
}
