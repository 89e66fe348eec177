package org.bellwether.machine;

import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// Reads database 0 of a machine.
public final class MachineReads {
    private MachineReads() {}

    /// Returns the plain value of a key; null if the key is absent or holds a collection.
    public static @Nullable Versioned valueIn(Machine machine, Bytes key) {
        return resultOf(machine, new Read.Describe(key)) instanceof Result.Found(var value)
                ? value
                : null;
    }

    public static long keysIn(Machine machine) {
        return ((Result.Amount) resultOf(machine, new Read.Size())).value();
    }

    private static Result resultOf(Machine machine, Read.Plain read) {
        return ((Outcome.Applied) machine.read(read)).result();
    }
}
