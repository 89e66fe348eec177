package org.bellwether.tests.heap;

/// How one connection sends a command, and how large its requests are.
///
/// @param times       the number of commands
/// @param repetitions of the arguments that a command takes any number of
record Shape(Way way, int times, int repetitions) {
    enum Way {
        ALONE, PIPELINE, TRANSACTION, SCRIPT, PIPELINE_OF_TRANSACTIONS, PIPELINE_OF_SCRIPTS
    }
}
