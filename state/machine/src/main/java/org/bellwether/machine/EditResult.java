package org.bellwether.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.function.LongPredicate;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.Fault;
import org.bellwether.api.Result;
import org.bellwether.machine.mutation.Patch;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.number.LongDouble;
import org.jspecify.annotations.Nullable;

/// The result of applying an [Amendment] to a value.
sealed interface EditResult {
    record Made(Patch patch, Result result) implements EditResult {}

    /// The new value is too long for one row.
    ///
    /// @param length of the whole value afterwards
    record InPieces(int offset, Bytes bytes, long length) implements EditResult {}

    record Unchanged(Result result) implements EditResult {}

    record Refused(Refusal why) implements EditResult {}

    /// @param before   null if the key is absent
    /// @param staysRow tests the length of the new value
    static EditResult of(@Nullable Bytes before, Amendment how, LongPredicate staysRow) {
        return switch (how) {
            case Amendment.Add(long number) -> add(before, number);
            case Amendment.AddDecimal(var number) -> addDecimal(before, number);
            case Amendment.Append(var bytes) -> {
                var old = before == null ? Bytes.EMPTY : before;
                yield overwrite(old, old.length(), bytes, before == null, staysRow);
            }
            case Amendment.Overwrite(int offset, var bytes) -> overwrite(
                    before == null ? Bytes.EMPTY : before, offset, bytes, false, staysRow);
        };
    }

    /// @param length of a large string
    static EditResult ofLarge(int length, Amendment how) {
        return switch (how) {
            case Amendment.Add _ -> fault(Fault.NOT_AN_INTEGER);
            case Amendment.AddDecimal _ -> fault(Fault.NOT_A_DECIMAL);
            case Amendment.Append(var bytes) -> overwriteLarge(length, length, bytes);
            case Amendment.Overwrite(int offset, var bytes) ->
                overwriteLarge(length, offset, bytes);
        };
    }

    private static EditResult overwriteLarge(int length, int offset, Bytes bytes) {
        return bytes.isEmpty()
                ? new Unchanged(new Result.Amount(length))
                : new InPieces(offset, bytes, Math.max(length, (long) offset + bytes.length()));
    }

    private static EditResult add(@Nullable Bytes before, long number) {
        var old = before == null ? Long.valueOf(0) : Integers.parse(before.array());
        if (old == null) return fault(Fault.NOT_AN_INTEGER);
        long sum = old + number;
        // An overflow: both numbers have a different sign than the sum.
        if (((old ^ sum) & (number ^ sum)) < 0) return fault(Fault.OVERFLOW);
        return new Made(Patch.whole(Bytes.utf8(Long.toString(sum))), new Result.Amount(sum));
    }

    private static EditResult addDecimal(@Nullable Bytes before, Bytes number) {
        var old = LongDouble.parse(before == null ? new byte[]{'0'} : before.array());
        var added = LongDouble.parse(number.array());
        if (old == null || added == null) return fault(Fault.NOT_A_DECIMAL);
        var sum = old.plus(added);
        if (sum == null) return fault(Fault.NOT_FINITE);
        var digits = Bytes.wrap(sum.toString().getBytes(ISO_8859_1));
        return new Made(Patch.whole(digits), new Result.Text(digits));
    }

    /// @param makesKey whether an empty `bytes` still creates the key
    private static EditResult overwrite(Bytes old, int offset, Bytes bytes, boolean makesKey,
            LongPredicate staysRow) {
        if (bytes.isEmpty() && !makesKey) return new Unchanged(new Result.Amount(old.length()));
        long length = Math.max(old.length(), (long) offset + bytes.length());
        if (!staysRow.test(length)) return new InPieces(offset, bytes, length);
        return new Made(new Patch((int) length, offset, bytes), new Result.Amount(length));
    }

    private static EditResult fault(Fault fault) {
        return new Refused(new Refusal.Arithmetic(fault));
    }
}
