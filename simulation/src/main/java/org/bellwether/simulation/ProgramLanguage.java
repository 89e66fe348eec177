package org.bellwether.simulation;

import org.bellwether.api.Bytes;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.ProgramRunner;
import org.bellwether.simulation.history.Operation;

/// Lets a test supply programs and their runner, such as Lua scripts, which this module does not know. Runs on several threads
/// share one instance.
public interface ProgramLanguage {
    /// A program that reads a key, and then performs an operation on it. Values are stored as decimal numbers.
    ///
    /// @param guard [Operation#ALWAYS], or [Operation.Guard.Is] with a value or [Operation#ABSENT]
    /// @param value as in [Operation]
    record KeyProgram(String key, Operation.Kind kind, Operation.Guard guard, int value,
            ProgramEnd end) {}

    /// The way a program ends after its operation.
    enum ProgramEnd {
        RETURNS,
        /// It raises an error, and keeps its write.
        FAILS,
        /// It runs until the limit of steps stops it, and keeps nothing.
        IS_STOPPED
    }

    /// Called at each start of a node.
    ProgramRunner newRunner(KeyValueStore node);

    Bytes encode(KeyProgram program);

    /// Returns the value that the program has read; [Operation#ABSENT] if there was none, or the program was stopped.
    ///
    /// @throws IllegalArgumentException if the output does not fit the program
    int valueRead(KeyProgram program, Bytes output);
}
