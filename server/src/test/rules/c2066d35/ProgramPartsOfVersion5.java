package org.bellwether.server.rules;

import org.bellwether.machine.Machine;
import org.bellwether.machine.keyspace.HistoryExtent;
import org.bellwether.machine.keyspace.HistoryPage;
import org.bellwether.redis.RedisCommands;
import org.bellwether.storage.RowStorage;

/// Replaces the class of the same name when the recorder is compiled with commit c2066d35.
final class ProgramParts {
    private ProgramParts() {}

    static Machine newMachine(RowStorage storage) {
        return new Machine(storage, RedisCommands.ALL);
    }

    static HistoryExtent historyOf(Machine machine) {
        return machine.catalog().history();
    }

    static HistoryPage historyPage(Machine machine, long number) {
        return machine.historyPage(number);
    }
}
