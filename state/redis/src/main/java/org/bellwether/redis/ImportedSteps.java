package org.bellwether.redis;

import org.bellwether.api.Command;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// Translates the commands that an import has from a Redis.
public final class ImportedSteps {
    private ImportedSteps() {}

    /// @return null if the command only reads
    /// @throws CommandError if it is no command on keys, or its arguments are invalid
    public static Command.@Nullable Plain of(int database, long clusterMillis, Arguments words) {
        var table = RedisCommands.ALL.table();
        var command = table.find(words);
        var refusal = table.refusal(command, words);
        if (command == null || refusal != null) throw new CommandError(String.valueOf(refusal));
        var planner = command.planner();
        if (planner == null)
            throw new CommandError("ERR '" + command.spec().name() + "' changes no keys");
        var step = planner.planInDatabase(new Context(database, clusterMillis), words).step();
        return step instanceof Command.Plain write ? write : null;
    }

    /// The source may flush and use databases, whatever a port allows.
    private record Context(int database, long clusterMillis) implements PlanContext {
        @Override
        public long randomSeed() {
            return 0;
        }

        @Override
        public boolean isResp3() {
            return false;
        }

        @Override
        public boolean isOnClusterPort() {
            return false;
        }

        @Override
        public boolean allowsFlush() {
            return true;
        }
    }
}
