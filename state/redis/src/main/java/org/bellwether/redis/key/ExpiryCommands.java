package org.bellwether.redis.key;

import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.KEY;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import java.util.function.LongUnaryOperator;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Expiry;
import org.bellwether.api.Versioned;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.command.PlanContext;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormats;

/// The commands that set and return the time at which a key expires.
public final class ExpiryCommands {

    private ExpiryCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                KEY.command("expire", -3, WRITE, FAST).key(RW, UPDATE)
                        .plannedBy(ExpiryCommands::expire)
                        .since("1.0.0", "Sets the TTL of a key in seconds."),
                KEY.command("expireat", -3, WRITE, FAST).key(RW, UPDATE)
                        .plannedBy(ExpiryCommands::expireat)
                        .since("1.2.0", "Sets the expiry of a key as a Unix time in seconds."),
                KEY.command("expiretime", 2, READONLY, FAST).key(RO, ACCESS)
                        .plannedBy(ExpiryCommands::expiretime)
                        .since("7.0.0", "Returns the expiry of a key as a Unix time in seconds."),
                KEY.command("persist", 2, WRITE, FAST).key(RW, UPDATE)
                        .plannedBy(ExpiryCommands::persist)
                        .since("2.2.0", "Removes the expiry of a key."),
                KEY.command("pexpire", -3, WRITE, FAST).key(RW, UPDATE)
                        .plannedBy(ExpiryCommands::pexpire)
                        .since("2.6.0", "Sets the TTL of a key in milliseconds."),
                KEY.command("pexpireat", -3, WRITE, FAST).key(RW, UPDATE)
                        .plannedBy(ExpiryCommands::pexpireat)
                        .since("2.6.0", "Sets the expiry of a key as a Unix time in milliseconds."),
                KEY.command("pexpiretime", 2, READONLY, FAST).key(RO, ACCESS)
                        .plannedBy(ExpiryCommands::pexpiretime).since("7.0.0",
                                "Returns the expiry of a key as a Unix time in milliseconds."),
                KEY.command("pttl", 2, READONLY, FAST).key(RO, ACCESS)
                        .tips("nondeterministic_output")
                        .plannedBy(ExpiryCommands::pttl)
                        .since("2.6.0", "Returns the TTL of a key in milliseconds."),
                KEY.command("ttl", 2, READONLY, FAST).key(RO, ACCESS)
                        .tips("nondeterministic_output")
                        .plannedBy(ExpiryCommands::ttl)
                        .since("1.0.0", "Returns the TTL of a key in seconds."));
    }

    private static CommandPlan expire(PlanContext context, Arguments arguments) {
        return expire(arguments, ExpiryOption.SECONDS, "expire");
    }

    private static CommandPlan pexpire(PlanContext context, Arguments arguments) {
        return expire(arguments, ExpiryOption.MILLIS, "pexpire");
    }

    private static CommandPlan expireat(PlanContext context, Arguments arguments) {
        return expire(arguments, ExpiryOption.AT_SECONDS, "expireat");
    }

    private static CommandPlan pexpireat(PlanContext context, Arguments arguments) {
        return expire(arguments, ExpiryOption.AT_MILLIS, "pexpireat");
    }

    private static CommandPlan expire(Arguments arguments, ExpiryOption unit, String command) {
        var when = when(arguments);
        var expiry = unit.ofExistingKey(arguments.integer(2), command);
        return new CommandPlan(new Command.Expire(arguments.bytes(1), expiry, when),
                ReplyFormats.DONE);
    }

    private static When when(Arguments arguments) {
        boolean nx = false;
        boolean xx = false;
        boolean gt = false;
        boolean lt = false;
        for (int i = 3; i < arguments.count(); i++) {
            if (arguments.is(i, "nx")) {
                nx = true;
            } else if (arguments.is(i, "xx")) {
                xx = true;
            } else if (arguments.is(i, "gt")) {
                gt = true;
            } else if (arguments.is(i, "lt")) {
                lt = true;
            } else {
                throw new CommandError("ERR Unsupported option " + arguments.text(i));
            }
        }
        if (nx && (xx || gt || lt)) {
            throw new CommandError("ERR NX and XX, GT or LT options at the same time are not"
                    + " compatible");
        }
        if (gt && lt) {
            throw new CommandError("ERR GT and LT options at the same time are not compatible");
        }
        if (nx) return When.STAYS;
        // A key without an expiry counts as the latest of all, so GT never applies to it, and XX changes nothing.
        if (gt) return When.LATER;
        if (lt) return xx ? When.EXPIRES_EARLIER : When.EARLIER;
        return xx ? When.EXPIRES : When.ALWAYS;
    }

    private static CommandPlan persist(PlanContext context, Arguments arguments) {
        return new CommandPlan(new Command.Expire(arguments.bytes(1), Expiry.NEVER, When.ALWAYS),
                ReplyFormats.DONE);
    }

    private static CommandPlan ttl(PlanContext context, Arguments arguments) {
        return expiry(context, arguments, expires -> Math.max(
                context.settings().isImporting() ? 1 : 0,
                nearestSecond(millisLeft(context, expires))));
    }

    private static CommandPlan pttl(PlanContext context, Arguments arguments) {
        return expiry(context, arguments, expires -> millisLeft(context, expires));
    }

    private static CommandPlan expiretime(PlanContext context, Arguments arguments) {
        return expiry(context, arguments, ExpiryCommands::nearestSecond);
    }

    private static CommandPlan pexpiretime(PlanContext context, Arguments arguments) {
        return expiry(context, arguments, LongUnaryOperator.identity());
    }

    /// A key can outlive its time, for long if expiry is held. Scripts that copy keys pass this reply
    /// to `RESTORE`, where 0 means no expiry.
    private static long millisLeft(PlanContext context, long expires) {
        return Math.max(1, expires - context.clusterMillis());
    }

    /// The reply is -2 without the key, and -1 without an expiry.
    ///
    /// @param reply computes the reply from the expiry in milliseconds since 1970
    private static CommandPlan expiry(PlanContext context, Arguments arguments,
            LongUnaryOperator reply) {
        return new CommandPlan(context.describe(arguments.bytes(1)), (result, out) -> {
            var value = ReplyFormats.value(result);
            if (value == null) {
                out.integer(-2);
            } else {
                out.integer(value.expires() == Versioned.NEVER
                        ? -1
                        : reply.applyAsLong(value.expires()));
            }
        });
    }

    /// Adding half a second first would overflow for the latest dates.
    private static long nearestSecond(long millis) {
        return millis / 1_000 + (millis % 1_000 >= 500 ? 1 : 0);
    }
}
