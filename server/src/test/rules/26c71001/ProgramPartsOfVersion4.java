package org.bellwether.server.rules;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Step;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.Machine;
import org.bellwether.machine.Payload;
import org.bellwether.storage.RowStorage;

/// Replaces the class of the same name when the recorder is compiled with commit 26c71001.
final class ProgramParts {
    private ProgramParts() {}

    static int newestVersion() {
        return Machine.VERSION;
    }

    static Machine newMachine(RowStorage storage) {
        return new Machine(storage);
    }

    static byte[] encode(Command command) {
        return CommandCodec.encode(command);
    }

    static Payload decode(byte[] payload) {
        return Payload.decode(payload);
    }

    /// Returns a call as a write, or as a read with this time and this seed.
    ///
    /// @throws IllegalArgumentException if the name or the number of arguments is wrong
    static Step call(String name, List<Bytes> arguments, boolean isResp3, long nowMillis) {
        var call = new RedisCall(RedisCommand.valueOf(name), arguments, isResp3);
        return call.command().writes()
                ? new Command.Call(call)
                : new Read.Query(call, nowMillis, nowMillis);
    }
}
