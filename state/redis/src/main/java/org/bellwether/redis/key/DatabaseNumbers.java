package org.bellwether.redis.key;

import org.bellwether.api.Limits;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;

/// The numbers of databases among arguments, with the errors of Redis.
public final class DatabaseNumbers {
    private DatabaseNumbers() {}

    /// @throws CommandError unless a database has the number in this argument
    public static int parse(Arguments arguments, int at) {
        return require(smallInteger(arguments, at));
    }

    /// Returns the database that a `SELECT` names. As in Redis Cluster, the cluster port has only
    /// database 0.
    ///
    /// @throws CommandError if the client cannot select it
    public static int selected(PlanContext context, Arguments arguments) {
        int number = smallInteger(arguments, 1);
        if (number != 0 && context.isOnClusterPort())
            throw new CommandError("ERR SELECT is not allowed in cluster mode");
        return require(number);
    }

    /// @throws CommandError unless a database has this number
    static int require(long number) {
        if (number < 0 || number >= Limits.DATABASES)
            throw new CommandError("ERR DB index is out of range");
        return (int) number;
    }

    private static int smallInteger(Arguments arguments, int at) {
        long number = arguments.integer(at);
        if (number != (int) number) {
            throw new CommandError("ERR value is out of range, value must between "
                    + Integer.MIN_VALUE + " and " + Integer.MAX_VALUE);
        }
        return (int) number;
    }
}
