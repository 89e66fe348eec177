package org.bellwether.resp.permissions;

import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.bellwether.frontend.security.DatabaseSet;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandSpec;
import org.bellwether.redis.key.DatabaseNumbers;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;

/// Checks the databases that a command uses: the selected one, and those in its arguments.
final class DatabasePermissions {
    private DatabasePermissions() {}

    /// An invalid number passes, because the command refuses it.
    static boolean allows(DatabaseSet allowed, CommandSpec spec, int selected,
            Arguments arguments) {
        if (allowed.isAll()) return true;
        IntPredicate allowsArgument = at -> {
            try {
                return at >= arguments.count()
                        || allowed.contains(DatabaseNumbers.parse(arguments, at));
            } catch (CommandError invalid) {
                return true;
            }
        };
        boolean hasSelected = allowed.contains(selected);
        return switch (spec.name()) {
            case "flushall" -> false;
            case "select" -> allowsArgument.test(1);
            case "swapdb" -> allowsArgument.test(1) && allowsArgument.test(2);
            case "move" -> hasSelected && allowsArgument.test(2);
            case "copy" -> hasSelected && IntStream.range(4, arguments.count())
                    .filter(at -> arguments.is(at - 1, "db")).allMatch(allowsArgument);
            default -> hasSelected || spec.keys().isEmpty() && !spec.is(CommandFlag.WRITE)
                    && !spec.is(CommandFlag.READONLY);
        };
    }
}
