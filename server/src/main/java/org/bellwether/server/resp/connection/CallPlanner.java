package org.bellwether.server.resp.connection;

import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.Result;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.ReplyFormat;
import org.bellwether.server.resp.protocol.RespWriter;

/// Passes a command to the state machine as it is, and its reply to the client.
public record CallPlanner(RedisCommand command) implements CommandPlan.Planner, ReplyFormat {
    @Override
    public CommandPlan plan(CommandContext context, Arguments arguments) {
        var call = new RedisCall(command, arguments.allBytes(), context.isResp3());
        return new CommandPlan(command.writes()
                ? new Command.Call(call)
                : new Read.Query(call, context.clusterMillis(),
                        ThreadLocalRandom.current().nextLong()),
                this);
    }

    /// Whether this is a `SORT` that can run as a read.
    boolean sortsWithoutStoring(Arguments arguments) {
        return command == RedisCommand.SORT
                && IntStream.range(2, arguments.count()).noneMatch(i -> arguments.is(i, "store"));
    }

    @Override
    public void applied(Result result, RespWriter out) {
        if (result instanceof Result.Output(var reply)) {
            out.encoded(reply.array());
        } else if (command == RedisCommand.BLMOVE || command == RedisCommand.BRPOPLPUSH) {
            out.nullBulkString();
        } else {
            out.nullArray();
        }
    }
}
