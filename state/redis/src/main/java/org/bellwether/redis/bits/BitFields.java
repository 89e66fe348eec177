package org.bellwether.redis.bits;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.KeyUse;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;

/// `BITFIELD` and `BITFIELD_RO`.
final class BitFields {
    /// Parsing one subcommand, and reading and writing its bits.
    private static final int SUBCOMMAND_STEPS = 20;

    private enum Action {
        GET, SET, INCRBY
    }

    private enum Overflow {
        WRAP, SATURATE, FAIL
    }

    private record Subcommand(Action action, BitField field, long operand, Overflow overflow) {
        /// Returns 1 if the new number is too large for the field, -1 if it is too small, and else 0.
        int excess(long old) {
            if (action == Action.SET) {
                // Redis takes a negative number for an unsigned field as a large one. It does the same for a signed field if
                // the distance to the maximum does not fit into 64 bits.
                if (field.bits() == Long.SIZE) return 0;
                if (field.max() - operand < 0 || operand < 0 && !field.isSigned()) return 1;
                return operand < field.min() ? -1 : 0;
            }
            long sum = old + operand;
            if (operand > 0) return sum < old || sum > field.max() ? 1 : 0;
            return sum > old || sum < field.min() ? -1 : 0;
        }
    }

    private BitFields() {}

    /// With only `GET` and `OVERFLOW`, the command changes nothing.
    static KeyUse keyUse(Arguments arguments, KeyUse flagged) {
        for (int at = 2; at < arguments.count(); at += arguments.is(at, "get") ? 3 : 2) {
            if (!arguments.is(at, "get") && !arguments.is(at, "overflow")) return flagged;
        }
        return KeyUse.reading(flagged.read());
    }

    static void perform(Invocation call) {
        var subcommands = parse(call);
        long writtenBytes = 0;
        for (var each : subcommands) {
            if (each.action != Action.GET)
                writtenBytes = Math.max(writtenBytes, each.field.endBytes());
        }
        call.reply().array(subcommands.size());
        if (writtenBytes == 0) {
            var value = StringValue.find(call, call.key(1));
            for (var each : subcommands)
                call.reply().integer(value == null ? 0 : each.field.read(value));
            return;
        }
        if (!call.writes())
            throw new CommandError("ERR BITFIELD_RO only supports the GET subcommand");
        var value = StringValue.findOrCreate(call, call.key(1));
        boolean isChanged = writtenBytes > value.length();
        value.growTo(writtenBytes);
        for (var each : subcommands)
            isChanged |= perform(call, each, value);
        if (isChanged) call.keys().announce(call.key(1), "setbit");
    }

    /// @return whether the string has changed
    private static boolean perform(Invocation call, Subcommand subcommand, StringValue value) {
        var field = subcommand.field;
        long old = field.read(value);
        if (subcommand.action == Action.GET) {
            call.reply().integer(old);
            return false;
        }
        int excess = subcommand.excess(old);
        if (excess != 0 && subcommand.overflow == Overflow.FAIL) {
            call.reply().nullBulkString();
            return false;
        }
        boolean isSet = subcommand.action == Action.SET;
        long number = field.wrap(isSet ? subcommand.operand : old + subcommand.operand);
        if (excess != 0 && subcommand.overflow == Overflow.SATURATE)
            number = excess > 0 ? field.max() : field.min();
        call.reply().integer(isSet ? old : number);
        if (number != old) field.write(value, number);
        return number != old;
    }

    private static List<Subcommand> parse(Invocation call) {
        var subcommands = new ArrayList<Subcommand>();
        var overflow = Overflow.WRAP;
        int at = 2;
        while (at < call.count()) {
            call.work().add(SUBCOMMAND_STEPS);
            int left = call.count() - at - 1;
            if (left >= 1 && call.is(at, "overflow")) {
                overflow = overflow(call, at + 1);
                at += 2;
                continue;
            }
            var action = action(call, at, left);
            var field = BitField.parse(call, at + 1);
            long operand = action == Action.GET ? 0 : call.integer(at + 3);
            subcommands.add(new Subcommand(action, field, operand, overflow));
            at += action == Action.GET ? 3 : 4;
        }
        return subcommands;
    }

    private static Action action(Invocation call, int index, int argumentsLeft) {
        if (argumentsLeft >= 2 && call.is(index, "get")) return Action.GET;
        if (argumentsLeft >= 3 && call.is(index, "set")) return Action.SET;
        if (argumentsLeft >= 3 && call.is(index, "incrby")) return Action.INCRBY;
        throw CommandError.syntax();
    }

    private static Overflow overflow(Invocation call, int index) {
        if (call.is(index, "wrap")) return Overflow.WRAP;
        if (call.is(index, "sat")) return Overflow.SATURATE;
        if (call.is(index, "fail")) return Overflow.FAIL;
        throw new CommandError("ERR Invalid OVERFLOW type specified");
    }
}
