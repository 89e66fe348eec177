package org.bellwether.machine.hash;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.CallReply;
import org.bellwether.machine.call.ElementScan;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Integers;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.call.LongDouble;
import org.bellwether.machine.call.RandomChoice;
import org.bellwether.machine.keyspace.ValueType;
import org.jspecify.annotations.Nullable;

/// The commands on hashes. [FieldExpiry] has those with a list of `FIELDS`.
public final class Hashes {
    // The work of parsing and adding a long double, which depends on its digits and its exponent.
    private static final int FRACTION_STEPS = 200;
    private static final int DIGIT_STEPS = 40;
    private static final int DIGITS_MAX = 5 * 1024;
    private static final Pattern EXPONENT = Pattern.compile("[eE][+-]?0*+(\\d{1,4})");
    private static final byte[] ZERO = {'0'};

    private Hashes() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.HSET, call -> call.reply().integer(set(call)));
        handlers.put(RedisCommand.HMSET, call -> {
            set(call);
            call.reply().ok();
        });
        handlers.put(RedisCommand.HSETNX, Hashes::setIfAbsent);
        handlers.put(RedisCommand.HDEL, Hashes::delete);
        handlers.put(RedisCommand.HINCRBY, Hashes::addInteger);
        handlers.put(RedisCommand.HINCRBYFLOAT, Hashes::addFraction);
        handlers.put(RedisCommand.HGET, call -> call.reply().string(value(call)));
        handlers.put(RedisCommand.HEXISTS, call -> call.reply().flag(value(call) != null));
        handlers.put(RedisCommand.HSTRLEN, Hashes::valueLength);
        handlers.put(RedisCommand.HMGET, Hashes::getMany);
        handlers.put(RedisCommand.HLEN, call -> call.reply().integer(hash(call).size()));
        handlers.put(RedisCommand.HGETALL, Hashes::getAll);
        handlers.put(RedisCommand.HKEYS, call -> list(call, HashField::name));
        handlers.put(RedisCommand.HVALS, call -> list(call, HashField::value));
        handlers.put(RedisCommand.HRANDFIELD, Hashes::random);
        handlers.put(RedisCommand.HSCAN, Hashes::scan);
        FieldExpiry.register(handlers);
    }

    /// Removes fields that have expired, for about this many steps. The key is argument 1.
    public static void onTimer(Invocation call, long steps) {
        hash(call).removeExpired(steps);
    }

    private static StoredHash hash(Invocation call) {
        return StoredHash.of(call, call.key(1));
    }

    // Writes.

    /// Returns the number of new fields.
    private static int set(Invocation call) {
        if (call.count() % 2 != 0) throw CallError.wrongNumber(call.command());
        var hash = hash(call);
        int added = 0;
        for (int i = 2; i < call.count(); i += 2) {
            if (hash.put(HashField.of(call.argument(i), call.argument(i + 1)))) added++;
        }
        hash.finish("hset");
        return added;
    }

    private static void setIfAbsent(Invocation call) {
        var hash = hash(call);
        boolean isAbsent = hash.get(call.argument(2)) == null;
        if (isAbsent) {
            hash.put(HashField.of(call.argument(2), call.argument(3)));
            hash.finish("hset");
        }
        call.reply().flag(isAbsent);
    }

    private static void delete(Invocation call) {
        var hash = hash(call);
        int removed = 0;
        for (int i = 2; i < call.count(); i++) {
            if (hash.remove(call.argument(i)) != null) removed++;
        }
        if (removed > 0) hash.finish("hdel");
        call.reply().integer(removed);
    }

    private static void addInteger(Invocation call) {
        long increment = call.integer(3);
        var hash = hash(call);
        var field = counter(hash, call.argument(2));
        var value = Integers.parse(field.value());
        if (value == null) throw new CallError("ERR hash value is not an integer");
        long sum = value + increment;
        if (sum < value != increment < 0)
            throw new CallError("ERR increment or decrement would overflow");
        hash.put(new HashField(field.name(), Integers.format(sum), field.expiresMillis()));
        hash.finish("hincrby");
        call.reply().integer(sum);
    }

    private static void addFraction(Invocation call) {
        var increment = parseFraction(call, call.argument(3), "ERR value is not a valid float");
        if (increment.isInfinite()) throw new CallError("ERR value is NaN or Infinity");
        var hash = hash(call);
        var field = counter(hash, call.argument(2));
        var sum = parseFraction(call, field.value(), "ERR hash value is not a float")
                .plus(increment);
        if (sum == null) throw new CallError("ERR increment would produce NaN or Infinity");
        var digits = sum.toString().getBytes(ISO_8859_1);
        hash.put(new HashField(field.name(), digits, field.expiresMillis()));
        hash.finish("hincrbyfloat");
        call.reply().string(digits);
    }

    private static HashField counter(StoredHash hash, byte[] name) {
        var field = hash.get(name);
        return field == null ? HashField.of(name, ZERO) : field;
    }

    private static LongDouble parseFraction(Invocation call, byte[] digits, String error) {
        if (digits.length > DIGITS_MAX) throw new CallError(error);
        var exponent = EXPONENT.matcher(new String(digits, ISO_8859_1));
        long places = digits.length + (exponent.find() ? Long.parseLong(exponent.group(1)) : 0);
        call.work().add(FRACTION_STEPS + DIGIT_STEPS * Math.min(places, DIGITS_MAX));
        var number = LongDouble.parse(digits);
        if (number == null) throw new CallError(error);
        return number;
    }

    // Reads.

    private static byte @Nullable [] value(Invocation call) {
        return hash(call).value(call.argument(2));
    }

    private static void valueLength(Invocation call) {
        var value = value(call);
        call.reply().integer(value == null ? 0 : value.length);
    }

    private static void getMany(Invocation call) {
        var hash = hash(call);
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++)
            call.reply().string(hash.value(call.argument(i)));
    }

    private static void getAll(Invocation call) {
        var hash = hash(call);
        call.reply().map(hash.size());
        hash.forEach(field -> writePair(call.reply(), field));
    }

    private static void writePair(CallReply reply, HashField field) {
        reply.string(field.name());
        reply.string(field.value());
    }

    private static void list(Invocation call, Function<HashField, byte[]> part) {
        var hash = hash(call);
        call.reply().array(hash.size());
        hash.forEach(field -> call.reply().string(part.apply(field)));
    }

    private static void random(Invocation call) {
        var reply = call.reply();
        boolean hasCount = call.count() > 2;
        var choice = hasCount ? RandomChoice.parse(call, "withvalues") : RandomChoice.ONE;
        var hash = hash(call);
        if (hasCount) {
            choice.beginReply(reply, hash.size());
        } else if (hash.size() == 0) {
            reply.nullString();
        }
        hash.forEach(choice, field -> {
            choice.beginElement(reply);
            reply.string(field.name());
            if (choice.withValues()) reply.string(field.value());
        });
    }

    private static void scan(Invocation call) {
        var scan = ElementScan.begin(call, ValueType.HASH);
        if (scan == null) return;
        var hash = hash(call);
        var fields = new ArrayList<HashField>();
        if (scan.collection().isLarge()) {
            for (var element : scan.page(FieldFormat.FIELDS)) {
                var field = hash.decode(element.key(), element.value());
                if (field != null) fields.add(field);
            }
        } else {
            hash.forEach(field -> {
                if (scan.matches(field.name())) fields.add(field);
            });
        }
        scan.beginReply(2L * fields.size());
        for (var field : fields)
            writePair(call.reply(), field);
    }
}
