package org.bellwether.redis.hash;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.HASH;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.call.CollectionTimer;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.number.LongDouble;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.collection.ElementScan;
import org.bellwether.redis.collection.RandomChoice;
import org.bellwether.redis.command.CallReply;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The commands on hashes. [FieldExpiryCommands] has those with a list of `FIELDS`.
public final class HashCommands {
    /// Removes the fields that have expired.
    public static final CollectionTimer TIMER = new CollectionTimer(
            (scope, key, steps) -> StoredHash.of(scope, key).removeExpired(steps), true);

    // The work of parsing and adding a long double, which depends on its digits and its exponent.
    private static final int FRACTION_STEPS = 200;
    private static final int DIGIT_STEPS = 40;
    private static final int DIGITS_MAX = 5 * 1024;
    private static final Pattern EXPONENT = Pattern.compile("[eE][+-]?0*+(\\d{1,4})");
    private static final byte[] ZERO = {'0'};

    private HashCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                HASH.command("hset", -4, WRITE, DENYOOM, FAST).key(RW, UPDATE)
                        .inQueues(QueueRole.ADDITION)
                        .linearIn("fields given")
                        .handledBy(call -> call.reply().integer(set(call)))
                        .since("2.0.0", "Sets fields, and counts the new ones."),
                HASH.command("hmset", -4, WRITE, DENYOOM, FAST).key(RW, UPDATE)
                        .inQueues(QueueRole.ADDITION)
                        .linearIn("fields given")
                        .deprecated("4.0.0", "`HSET` with multiple field-value pairs")
                        .handledBy(HashCommands::setAndConfirm)
                        .since("2.0.0", "Sets several fields."),
                HASH.command("hsetnx", 4, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .handledBy(HashCommands::setIfAbsent)
                        .since("2.0.0", "Sets a field unless it exists."),
                HASH.command("hdel", -3, WRITE, FAST).key(RW, DELETE)
                        .linearIn("fields given")
                        .handledBy(HashCommands::delete)
                        .since("2.0.0", "Deletes fields."),
                HASH.command("hincrby", 4, WRITE, DENYOOM, FAST).key(RW, ACCESS, UPDATE)
                        .handledBy(HashCommands::addInteger)
                        .since("2.0.0", "Adds an integer to the value of a field."),
                HASH.command("hincrbyfloat", 4, WRITE, DENYOOM, FAST)
                        .key(RW, ACCESS, UPDATE)
                        .handledBy(HashCommands::addFraction)
                        .since("2.6.0", "Adds a decimal number to the value of a field."),
                HASH.command("hget", 3, READONLY, FAST).key(RO, ACCESS)
                        .handledBy(call -> call.reply().bulkString(value(call)))
                        .since("2.0.0", "Returns the value of a field."),
                HASH.command("hexists", 3, READONLY, FAST).key(RO)
                        .handledBy(call -> call.reply().flag(value(call) != null))
                        .since("2.0.0", "Tells whether a field exists."),
                HASH.command("hstrlen", 3, READONLY, FAST).key(RO)
                        .handledBy(HashCommands::valueLength)
                        .since("3.2.0", "Returns the length of the value of a field."),
                HASH.command("hmget", -3, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("fields given")
                        .handledBy(HashCommands::getMany)
                        .since("2.0.0", "Returns the values of several fields."),
                HASH.command("hlen", 2, READONLY, FAST).key(RO)
                        .handledBy(call -> call.reply().integer(hash(call).length(call)))
                        .since("2.0.0", "Counts the fields."),
                HASH.command("hgetall", 2, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("fields")
                        .handledBy(HashCommands::getAll)
                        .since("2.0.0", "Returns all fields with their values."),
                HASH.command("hkeys", 2, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("fields")
                        .handledBy(call -> list(call, HashField::name))
                        .since("2.0.0", "Returns the names of all fields."),
                HASH.command("hvals", 2, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("fields")
                        .handledBy(call -> list(call, HashField::value))
                        .since("2.0.0", "Returns the values of all fields."),
                HASH.command("hrandfield", -2, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("fields returned")
                        .handledBy(HashCommands::random)
                        .since("6.2.0", "Returns random fields."),
                HASH.command("hscan", -3, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output")
                        .cost("O(1) for every call, O(N) for all of N fields.")
                        .handledBy(HashCommands::scan)
                        .since("2.8.0", "Returns the fields in pages."));
    }

    private static StoredHash hash(Invocation call) {
        return StoredHash.of(call, call.key(1));
    }

    // Writes.

    /// Returns the number of new fields.
    private static int set(Invocation call) {
        if (call.count() % 2 != 0) throw CommandError.wrongNumber(call.name());
        var hash = hash(call);
        int added = 0;
        for (int i = 2; i < call.count(); i += 2) {
            if (hash.put(HashField.of(call.raw(i), call.raw(i + 1)))) added++;
        }
        hash.finish("hset");
        return added;
    }

    private static void setAndConfirm(Invocation call) {
        set(call);
        call.reply().ok();
    }

    private static void setIfAbsent(Invocation call) {
        var hash = hash(call);
        boolean isAbsent = hash.get(call.raw(2)) == null;
        if (isAbsent) {
            hash.put(HashField.of(call.raw(2), call.raw(3)));
            hash.finish("hset");
        }
        call.reply().flag(isAbsent);
    }

    private static void delete(Invocation call) {
        var hash = hash(call);
        int removed = 0;
        for (int i = 2; i < call.count(); i++) {
            if (hash.remove(call.raw(i)) != null) removed++;
        }
        if (removed > 0) hash.finish("hdel");
        call.reply().integer(removed);
    }

    private static void addInteger(Invocation call) {
        long increment = call.integer(3);
        var hash = hash(call);
        var field = counter(hash, call.raw(2));
        var value = Integers.parse(field.value());
        if (value == null) throw new CommandError("ERR hash value is not an integer");
        long sum = value + increment;
        if (sum < value != increment < 0)
            throw new CommandError("ERR increment or decrement would overflow");
        hash.put(new HashField(field.name(), Integers.format(sum), field.expiresMillis()));
        hash.finish("hincrby");
        call.reply().integer(sum);
    }

    private static void addFraction(Invocation call) {
        var increment = parseFraction(call, call.raw(3), "ERR value is not a valid float");
        if (increment.isInfinite()) throw new CommandError("ERR value is NaN or Infinity");
        var hash = hash(call);
        var field = counter(hash, call.raw(2));
        var sum = parseFraction(call, field.value(), "ERR hash value is not a float")
                .plus(increment);
        if (sum == null) throw new CommandError("ERR increment would produce NaN or Infinity");
        var digits = sum.toString().getBytes(ISO_8859_1);
        hash.put(new HashField(field.name(), digits, field.expiresMillis()));
        hash.finish("hincrbyfloat");
        call.reply().bulkString(digits);
    }

    private static HashField counter(StoredHash hash, byte[] name) {
        var field = hash.get(name);
        return field == null ? HashField.of(name, ZERO) : field;
    }

    private static LongDouble parseFraction(Invocation call, byte[] digits, String error) {
        if (digits.length > DIGITS_MAX) throw new CommandError(error);
        var exponent = EXPONENT.matcher(new String(digits, ISO_8859_1));
        long places = digits.length + (exponent.find() ? Long.parseLong(exponent.group(1)) : 0);
        call.work().add(FRACTION_STEPS + DIGIT_STEPS * Math.min(places, DIGITS_MAX));
        var number = LongDouble.parse(digits);
        if (number == null) throw new CommandError(error);
        return number;
    }

    // Reads.

    private static byte @Nullable [] value(Invocation call) {
        return hash(call).value(call.raw(2));
    }

    private static void valueLength(Invocation call) {
        var value = value(call);
        call.reply().integer(value == null ? 0 : value.length);
    }

    private static void getMany(Invocation call) {
        var hash = hash(call);
        call.reply().array(call.count() - 2);
        for (int i = 2; i < call.count(); i++)
            call.reply().bulkString(hash.value(call.raw(i)));
    }

    private static void getAll(Invocation call) {
        var hash = hash(call);
        call.reply().map(hash.size());
        hash.forEach(field -> writePair(call.reply(), field));
    }

    private static void writePair(CallReply reply, HashField field) {
        reply.bulkString(field.name());
        reply.bulkString(field.value());
    }

    private static void list(Invocation call, Function<HashField, byte[]> part) {
        var hash = hash(call);
        call.reply().array(hash.size());
        hash.forEach(field -> call.reply().bulkString(part.apply(field)));
    }

    private static void random(Invocation call) {
        var reply = call.reply();
        boolean hasCount = call.count() > 2;
        var choice = hasCount ? RandomChoice.parse(call, "withvalues") : RandomChoice.ONE;
        var hash = hash(call);
        if (hasCount) {
            choice.beginReply(reply, hash.size());
        } else if (hash.size() == 0) {
            reply.nullBulkString();
        }
        hash.forEach(call, choice, field -> {
            choice.beginElement(reply);
            reply.bulkString(field.name());
            if (choice.withValues()) reply.bulkString(field.value());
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
        scan.beginReply((scan.hasValues() ? 2L : 1) * fields.size());
        for (var field : fields) {
            if (scan.hasValues())
                writePair(call.reply(), field);
            else
                call.reply().bulkString(field.name());
        }
    }
}
