package org.bellwether.redis.string;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Expiry;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.number.LongDouble;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.key.ExpiryChoice;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// `INCREX`: adds to a number within bounds, and sets its expiry time. Decimals have the
/// precision of `INCRBYFLOAT`.
final class BoundedIncrement {
    private static final List<String> WITH_VALUE = List.of("byint", "byfloat", "lbound", "ubound");
    private static final List<String> FLAGS = List.of("saturate", "enx");
    /// Stands for infinity.
    private static final BigDecimal HUGE = new BigDecimal("1e5000");

    private final Invocation call;
    /// The position of each option's value, or of the flag.
    private final Map<String, Integer> options = new HashMap<>();
    private final @Nullable Expiry expiry;
    private final boolean isDecimal;

    private BoundedIncrement(Invocation call) {
        this.call = call;
        var choice = new ExpiryChoice(call, "persist", Expiry.NEVER);
        for (int i = 2; i < call.count();) {
            var word = call.text(i).toLowerCase(Locale.ROOT);
            if (WITH_VALUE.contains(word)) i++;
            if (!WITH_VALUE.contains(word) && !FLAGS.contains(word)) {
                if (options.put(word, i) != null) throw CommandError.syntax();
                i = choice.parse(i);
            } else if (i == call.count() || options.put(word, i++) != null) {
                throw CommandError.syntax();
            }
        }
        this.isDecimal = options.containsKey("byfloat");
        this.expiry = choice.expiry("increx");
        if (isDecimal && options.containsKey("byint")
                || options.containsKey("enx") && Expiry.NEVER.equals(expiry))
            throw CommandError.syntax();
        if (options.containsKey("enx") && expiry == null)
            throw new CommandError("ERR ENX flag requires an expiration");
    }

    static void perform(Invocation call) {
        new BoundedIncrement(call).perform();
    }

    private void perform() {
        var step = option(isDecimal ? "byfloat" : "byint", "Increment", BigDecimal.ONE);
        var lowest = option("lbound", "LBOUND",
                isDecimal ? HUGE.negate() : BigDecimal.valueOf(Long.MIN_VALUE));
        var highest = option("ubound", "UBOUND",
                isDecimal ? HUGE : BigDecimal.valueOf(Long.MAX_VALUE));
        if (step.abs().compareTo(HUGE) == 0)
            throw new CommandError("ERR BYFLOAT increment cannot be Infinity");
        if (lowest.compareTo(highest) > 0)
            throw new CommandError("ERR LBOUND can't be greater than UBOUND");
        var stored = call.keys().string(call.key(1));
        var before = stored == null ? BigDecimal.ZERO : number(stored.array(), "value");
        if (before.abs().compareTo(HUGE) == 0)
            throw new CommandError("ERR value cannot be Infinity");
        var sum = rounded(before.add(step));
        var after = sum.max(lowest).min(highest);
        if (after.compareTo(sum) != 0 && !options.containsKey("saturate")) {
            reply(before, BigDecimal.ZERO);
            return;
        }
        var applied = after.subtract(before);
        if (isDecimal
                ? after.abs().compareTo(HUGE) == 0
                : applied.toBigInteger().bitLength() >= Long.SIZE)
            throw new CommandError("ERR applied increment would overflow");
        store(text(after));
        reply(after, rounded(applied));
    }

    private void store(String digits) {
        var key = call.key(1);
        var keys = call.keys();
        boolean hadExpiry = keys.hasExpiry(key);
        keys.setString(key, Bytes.utf8(digits));
        keys.announce(key, isDecimal ? "incrbyfloat" : "incrby");
        boolean persists = Expiry.NEVER.equals(expiry);
        if (expiry == null || (hadExpiry ? options.containsKey("enx") : persists)) return;
        keys.setExpiry(key, expiry);
        boolean isPast = expiry instanceof Expiry.At(long millis) && millis <= call.nowMillis()
                && !call.clocks().holdsExpiry();
        keys.announce(key, StagedDatabase.GENERIC_EVENT,
                isPast ? "del" : persists ? "persist" : "expire");
    }

    private BigDecimal option(String name, String what, BigDecimal absent) {
        var at = options.get(name);
        return at == null ? absent : number(call.raw(at), what);
    }

    private BigDecimal number(byte[] text, String what) {
        if (!isDecimal) {
            var integer = Integers.parse(text);
            if (integer != null) return BigDecimal.valueOf(integer);
            throw new CommandError("ERR " + what + " is not an integer or out of range");
        }
        var decimal = LongDouble.parse(text);
        if (decimal == null) throw new CommandError("ERR " + what + " is not a valid float");
        if (decimal.isInfinite()) return text[0] == '-' ? HUGE.negate() : HUGE;
        return new BigDecimal(decimal.toString());
    }

    /// Returns the nearest [LongDouble] for a decimal, if there is one.
    private BigDecimal rounded(BigDecimal exact) {
        var nearest = isDecimal ? LongDouble.parse(Bytes.utf8(exact.toString()).array()) : null;
        return nearest == null ? exact : new BigDecimal(nearest.toString());
    }

    private static String text(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }

    private void reply(BigDecimal value, BigDecimal applied) {
        call.reply().array(2);
        for (var number : List.of(value, applied)) {
            if (isDecimal)
                call.reply().fraction(text(number));
            else
                call.reply().integer(number.longValueExact());
        }
    }
}
