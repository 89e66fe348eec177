package org.bellwether.redis.bits;

import static java.util.stream.Collectors.groupingBy;
import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.BITMAP;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;
import static org.bellwether.redis.command.KeyFlag.VARIABLE_FLAGS;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The commands on the bits of strings. Bit 0 is the highest bit of the first byte.
public final class BitmapCommands {
    static final String INVALID_OFFSET = "ERR bit offset is not an integer or out of range";
    /// The last bit of Redis's longest string. Reads accept it, although strings are shorter here.
    static final long OFFSET_MAX = (1L << 32) - 1;

    private enum Operator {
        AND, OR, XOR, NOT,
        /// The bits of the first string that no other has.
        DIFF,
        /// The bits of the other strings that the first lacks.
        DIFF1,
        /// The bits of the first string that another has too.
        ANDOR,
        /// The bits that exactly one string has.
        ONE;

        /// Whether the first string is combined with the union of the others.
        boolean singlesOutFirst() {
            return this == DIFF || this == DIFF1 || this == ANDOR;
        }
    }

    private BitmapCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                BITMAP.command("setbit", 4, WRITE, DENYOOM).key(RW, ACCESS, UPDATE)
                        .handledBy(BitmapCommands::setBit)
                        .since("2.2.0", "Sets one bit, and returns its previous value."),
                BITMAP.command("getbit", 3, READONLY, FAST).key(RO, ACCESS)
                        .handledBy(BitmapCommands::getBit)
                        .since("2.2.0", "Returns one bit."),
                BITMAP.command("bitop", -4, WRITE, DENYOOM).key(2, OW, UPDATE)
                        .keyRange(3, -1, RO, ACCESS).linearIn("bytes of all strings")
                        .handledBy(BitmapCommands::combine)
                        .since("2.6.0", "Combines strings bit by bit, and stores the result."),
                BITMAP.command("bitcount", -2, READONLY).key(RO, ACCESS).linearIn("bytes")
                        .handledBy(BitRanges::count)
                        .since("2.6.0", "Counts the bits that are 1."),
                BITMAP.command("bitpos", -3, READONLY).key(RO, ACCESS)
                        .linearIn("bytes searched")
                        .handledBy(BitRanges::position)
                        .since("2.8.7", "Returns the position of the first bit that is 0 or 1."),
                BITMAP.command("bitfield", -2, WRITE, DENYOOM)
                        .key(RW, ACCESS, UPDATE, VARIABLE_FLAGS).linearIn("operations given")
                        .keyUse(BitFields::keyUse)
                        .handledBy(BitFields::perform)
                        .since("3.2.0", "Reads and changes integers at any bit position."),
                BITMAP.command("bitfield_ro", -2, READONLY, FAST).key(RO, ACCESS)
                        .linearIn("operations given")
                        .handledBy(BitFields::perform)
                        .since("6.0.0", "Reads integers at any bit position."));
    }

    private static void setBit(Invocation call) {
        long offset = call.integer(2, 0, OFFSET_MAX, INVALID_OFFSET);
        boolean isSet = call.integer(3, 0, 1, "ERR bit is not an integer or out of range") == 1;
        var value = StringValue.findOrCreate(call, call.key(1));
        long index = offset / Byte.SIZE;
        var bytes = value.read(index, 1);
        boolean wasSet = (bytes[0] & mask(offset)) != 0;
        if (isSet != wasSet || index >= value.length()) {
            if (isSet != wasSet) bytes[0] = (byte) (bytes[0] ^ mask(offset));
            value.write(index, bytes);
            call.keys().announce(call.key(1), "setbit");
        }
        call.reply().flag(wasSet);
    }

    private static void getBit(Invocation call) {
        long offset = call.integer(2, 0, OFFSET_MAX, INVALID_OFFSET);
        var value = StringValue.find(call, call.key(1));
        call.reply().flag(
                value != null && (value.read(offset / Byte.SIZE, 1)[0] & mask(offset)) != 0);
    }

    /// Returns the mask of a bit within its byte.
    static int mask(long offset) {
        return 0x80 >> (int) (offset % Byte.SIZE);
    }

    private static void combine(Invocation call) {
        var operator = operator(call);
        if (operator == Operator.NOT && call.count() != 4)
            throw new CommandError("ERR BITOP NOT must be called with a single source key.");
        if (operator.singlesOutFirst() && call.count() < 5) {
            throw new CommandError(
                    "ERR BITOP " + operator + " must be called with at least two source keys.");
        }
        var sources = new ArrayList<StringValue>();
        var needed = neededSources(call, operator);
        int shortest = Integer.MAX_VALUE;
        int longest = 0;
        for (int i = 3; i < call.count(); i++) {
            var source = StringValue.find(call, call.key(i));
            int length = source == null ? 0 : source.length();
            shortest = Math.min(shortest, length);
            longest = Math.max(longest, length);
            call.work().addBytes(length);
            if (source != null && needed.get(i)) sources.add(source);
        }
        call.work().addBytes(longest);
        call.work().hold(1, longest);
        var result = new byte[longest];
        if (operator == Operator.AND) Arrays.fill(result, 0, shortest, (byte) -1);
        var repeated = new byte[operator == Operator.ONE ? longest : 0];
        if (operator == Operator.ONE) call.work().hold(1, longest);
        for (var source : sources) {
            int end = operator == Operator.AND ? shortest : source.length();
            for (int at = 0; at < end; at += StringPieces.PIECE_BYTES) {
                var piece = source.read(at, Math.min(StringPieces.PIECE_BYTES, end - at));
                if (operator == Operator.ONE) addRepeated(piece, result, repeated, at);
                apply(operator, piece, result, at);
            }
        }
        for (int i = 0; i < repeated.length; i++)
            result[i] &= (byte) ~repeated[i];
        if (operator.singlesOutFirst())
            combineFirst(operator, StringValue.find(call, call.key(3)), result);
        store(call, result);
    }

    /// Returns the positions of the keys to combine. Repeats that cannot change the result are left
    /// out, so that a short request cannot read one large string for minutes.
    private static BitSet neededSources(Invocation call, Operator operator) {
        var needed = new BitSet();
        needed.set(operator.singlesOutFirst() ? 4 : 3, call.count());
        if (call.isReplayOfVersion4()) return needed;
        int significant = operator == Operator.ONE ? 2 : 1;
        for (var repeats : needed.stream().boxed().collect(groupingBy(call::key)).values()) {
            repeats.stream().skip(operator == Operator.XOR ? repeats.size() % 2 : significant)
                    .forEach(needed::clear);
        }
        return needed;
    }

    private static Operator operator(Invocation call) {
        for (var operator : Operator.values())
            if (call.is(1, operator.name().toLowerCase(Locale.ROOT))
                    && (operator.compareTo(Operator.NOT) <= 0 || !call.isReplayOfVersion4()))
                return operator;
        throw CommandError.syntax();
    }

    /// Each operator has its own loop, so that the JIT compiler can use vector instructions.
    private static void apply(Operator operator, byte[] piece, byte[] result, int at) {
        switch (operator) {
            case AND -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] &= piece[i];
            }
            case OR, DIFF, DIFF1, ANDOR, ONE -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] |= piece[i];
            }
            case XOR -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] ^= piece[i];
            }
            case NOT -> {
                for (int i = 0; i < piece.length; i++)
                    result[at + i] = (byte) ~piece[i];
            }
        }
    }

    private static void addRepeated(byte[] piece, byte[] seen, byte[] repeated, int at) {
        for (int i = 0; i < piece.length; i++)
            repeated[at + i] |= (byte) (seen[at + i] & piece[i]);
    }

    /// @param others the union of the other strings; it becomes the result
    private static void combineFirst(Operator operator, @Nullable StringValue first,
            byte[] others) {
        int firstFlip = operator == Operator.DIFF1 ? -1 : 0;
        int othersFlip = operator == Operator.DIFF ? -1 : 0;
        for (int at = 0; at < others.length; at += StringPieces.PIECE_BYTES) {
            int length = Math.min(StringPieces.PIECE_BYTES, others.length - at);
            var piece = first == null ? new byte[length] : first.read(at, length);
            for (int i = 0; i < length; i++)
                others[at + i] = (byte) ((piece[i] ^ firstFlip) & (others[at + i] ^ othersFlip));
        }
    }

    private static void store(Invocation call, byte[] result) {
        var target = call.key(2);
        // This also removes the expiry time.
        boolean existed = call.keys().delete(target);
        if (result.length > 0) {
            StringValue.replace(call, target, result);
            call.keys().announce(target, "set");
        } else if (existed) {
            call.keys().announce(target, StagedDatabase.GENERIC_EVENT, "del");
        }
        call.reply().integer(result.length);
    }
}
