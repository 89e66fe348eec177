package org.bellwether.server.rules;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.Step;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.NamedCall;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.machine.history.Histories;
import org.bellwether.machine.history.HistoryExtent;
import org.bellwether.machine.keyspace.HistoryPage;
import org.bellwether.redis.RedisCommands;
import org.bellwether.storage.RowStorage;

/// The parts of the program whose names differ between commits. To record with an older commit,
/// `src/test/rules/record` replaces this class with one for that commit.
final class ProgramParts {
    private ProgramParts() {}

    static int newestVersion() {
        return RulesVersion.NEWEST;
    }

    static Machine newMachine(RowStorage storage) {
        return new Machine(storage, RedisCommands.ALL);
    }

    static HistoryExtent historyOf(Machine machine) {
        return machine.catalog().histories().extent(Histories.SINGLE);
    }

    static HistoryPage historyPage(Machine machine, long number) {
        return machine.historyPage(Histories.SINGLE, number);
    }

    static byte[] encode(Command command) {
        return CommandCodec.encode(command);
    }

    static Payload decode(byte[] payload) {
        return Payload.decode(payload, RedisCommands.ALL);
    }

    /// Returns a call as a write, or as a read with this time and this seed.
    ///
    /// @throws IllegalArgumentException if the name or the number of arguments is wrong
    static Step call(String name, List<Bytes> arguments, boolean isResp3, long nowMillis) {
        var call = RedisCommands.ALL.resolve(new NamedCall(name, isResp3, arguments));
        return call.signature().writes()
                ? new Command.DefinedCall(call)
                : new Read.DefinedQuery(call, nowMillis, nowMillis);
    }
}
