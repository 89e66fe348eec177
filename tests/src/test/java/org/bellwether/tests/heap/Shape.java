package org.bellwether.tests.heap;

import java.util.Set;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.server.resp.connection.ServedCommand;

/// How one connection sends a command, and how large its requests are.
///
/// @param times        the number of commands
/// @param repetitions  of the arguments that a command takes any number of
/// @param usesWideKeys see [StoredData]
record Shape(Way way, int times, int repetitions, boolean usesWideKeys) {
    /// Commands that collect their whole input before they reply or store.
    private static final Set<String> COLLECTING = Set.of("sort", "sort_ro", "dump", "sdiff",
            "sinter", "sunion", "sdiffstore", "sinterstore", "sunionstore", "zdiff", "zinter",
            "zunion", "zdiffstore", "zinterstore", "zunionstore", "zrangestore", "geosearch",
            "geosearchstore", "georadius", "georadius_ro", "georadiusbymember",
            "georadiusbymember_ro");
    /// Commands that write megabytes for a request of a few bytes.
    private static final Set<String> AMPLIFYING = Set.of("setbit", "bitfield", "bitop", "copy");

    enum Way {
        ALONE, PIPELINE, TRANSACTION, SCRIPT, PIPELINE_OF_TRANSACTIONS, PIPELINE_OF_SCRIPTS
    }

    /// Returns a smaller shape where this one can end a node under version 4 of the rules. This is the only place that spares
    /// the nodes anything.
    ///
    /// Every node applies a committed entry with the same outcome, so no limit for that may depend on its heap. The limits of
    /// version 4 let one command collect 320 MB, and one transaction change more than that. So transactions and storing
    /// commands collect at most two keys that fit into the heap, and a transaction makes at most two large values.
    Shape withinVersion4(ServedCommand command, boolean areWideKeysAboveHeap) {
        boolean isTransaction = way == Way.TRANSACTION || way == Way.PIPELINE_OF_TRANSACTIONS;
        boolean isScript = way == Way.SCRIPT || way == Way.PIPELINE_OF_SCRIPTS;
        boolean isExecutedByAllNodes = isTransaction || !isScript && command.is(CommandFlag.WRITE);
        if (isExecutedByAllNodes && COLLECTING.contains(command.name()))
            return new Shape(way, times, Math.min(repetitions, 2), !areWideKeysAboveHeap);
        if (isTransaction && AMPLIFYING.contains(command.name()))
            return new Shape(way, Math.min(times, 2), repetitions, usesWideKeys);
        return this;
    }
}
