package org.bellwether.machine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.ToLongFunction;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.api.Watch;
import org.bellwether.machine.call.CallRunner;
import org.bellwether.machine.keyspace.Items;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.keyspace.LargeStrings;
import org.bellwether.machine.keyspace.SplitStrings;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.Block;
import org.jspecify.annotations.Nullable;

/// Answers reads from one state of the keys.
final class KeyReader {
    static final Outcome WRONG_TYPE = new Outcome.Refused(Refusal.WRONG_TYPE);
    /// See [Read.Inspect].
    private static final int INSPECTED_BYTES_MAX = 64;

    private final Keyspace keyspace;
    private final CallRunner calls;
    private final boolean assembles;
    private final long answerBytesMax;

    KeyReader(Keyspace keyspace, CallRunner calls) {
        this(keyspace, calls, false, Limits.ANSWER_BYTES_MAX);
    }

    /// @param assembles whether it returns large strings, which takes too long for the event loop
    KeyReader(Keyspace keyspace, CallRunner calls, boolean assembles, long answerBytesMax) {
        this.answerBytesMax = answerBytesMax;
        this.assembles = assembles;
        this.keyspace = keyspace;
        this.calls = calls;
    }

    Outcome answer(int database, Read.Plain read) {
        return switch (read) {
            case Read.Get(var key) -> {
                var row = joined(database, key);
                yield row != null && CollectionRow.isIn(row)
                        ? getLong(row)
                        : applied(described(row));
            }
            case Read.GetMany(var keys) -> getMany(database, keys);
            case Read.Count(var keys) -> applied(new Result.Amount(count(database, keys)));
            case Read.Size() -> applied(new Result.Amount(keyspace.size(database)));
            case Read.Describe(var key) -> applied(described(joined(database, key)));
            case Read.Inspect(var key) ->
                applied(inspected(keyspace.stored(database, key), CollectionRow::estimatedBytes));
            case Read.Measure(var key) ->
                applied(inspected(keyspace.stored(database, key), this::measure));
            case Read.Fetch fetch -> fetch(database, fetch);
            case Read.DefinedQuery query -> calls.read(keyspace, database, query);
            case Read.Unchanged(var watch) -> check(database, watch);
            case Read.InDatabase(int other, var inner) -> answer(other, inner);
        };
    }

    /// Returns the row of a key for a request that needs its value; see [SplitStrings#joined].
    @Nullable
    Versioned joined(int database, Bytes key) {
        return SplitStrings.joined(keyspace, keyspace.stored(database, key));
    }

    private Outcome fetch(int database, Read.Fetch fetch) {
        if (database != 0)
            return new Outcome.Refused(new Refusal.Malformed("items are keys of database 0"));
        var row = joined(0, fetch.key());
        if (row == null) return applied(new Result.Range(List.of(), List.of(), 0, null));
        var item = Items.of(keyspace, fetch.key(), row,
                assembles && fetch.withLongValue() ? Integer.MAX_VALUE : 0);
        return fetch.withLongValue() && item.isString() && !item.hasValue()
                ? notReturned(item.bytes())
                : applied(new Result.Range(List.of(item), List.of(), 1, null));
    }

    private Outcome getLong(Versioned row) {
        return assembles && LargeStrings.length(row) != LargeStrings.NONE
                ? applied(new Result.Found(assembled(row)))
                : notReturned(row);
    }

    /// Returns the refusal for a request that needs the plain value of a collection or of a large
    /// string.
    Outcome notReturned(Versioned row) {
        int length = LargeStrings.length(row);
        return length == LargeStrings.NONE ? WRONG_TYPE : notReturned(length);
    }

    Outcome notReturned(long bytes) {
        return new Outcome.Refused(new Refusal.OverLimit(Subject.RETURNED_VALUE, bytes,
                calls.limits().valueBytesMax(), "bytes"));
    }

    /// Returns a large string as clients see it.
    Versioned assembled(Versioned row) {
        return keyspace.now().shown(new Versioned(LargeStrings.read(keyspace, row), row.created(),
                row.modified(), -row.version(), row.expires()));
    }

    private long measure(CollectionRow collection) {
        return collection.bytes(id -> new Block(keyspace.block(id)));
    }

    private Result described(@Nullable Versioned row) {
        return described(row, CollectionRow::estimatedBytes);
    }

    private Result described(@Nullable Versioned row, ToLongFunction<CollectionRow> treeBytes) {
        var shown = keyspace.shown(row);
        if (row == null || shown == null) return Result.Absent.ABSENT;
        return CollectionRow.isIn(row)
                ? CollectionRow.decode(row.value()).describe(shown, treeBytes,
                        keyspace.rulesVersion())
                : new Result.Found(shown);
    }

    private Result inspected(@Nullable Versioned row, ToLongFunction<CollectionRow> treeBytes) {
        if (row == null || row.value().length() <= INSPECTED_BYTES_MAX || CollectionRow.isIn(row))
            return described(row, treeBytes);
        var history = keyspace.now().shown(withoutValue(row));
        return new Result.Described(history, ValueType.STRING.redisName(),
                ValueType.STRING.encoding(true), row.value().length());
    }

    /// Returns the row of an empty string with the same revisions and deadline.
    static Versioned withoutValue(Versioned row) {
        return new Versioned(Bytes.EMPTY, row.created(), row.modified(), Math.abs(row.version()),
                row.expires());
    }

    /// Returns a refusal if the key has changed.
    Outcome check(int database, Watch watch) {
        var current = keyspace.stored(database, watch.key());
        if (!watch.modified().equals(current == null ? Revision.NONE : current.modified()))
            return failed(current);
        var since = watch.since();
        return since != null && keyspace.hasHiddenChange(new Location(database, watch.key()), since)
                ? failed(current)
                : applied(Result.Done.DONE);
    }

    /// @param current the stored row
    Outcome failed(@Nullable Versioned current) {
        var shown = keyspace.shown(SplitStrings.joined(keyspace, current));
        return new Outcome.Refused(new Refusal.ConditionFailed(shown, keyspace.revision()));
    }

    /// A key that is named twice counts twice, but is read only once, because its value may be large and on the disk.
    private long count(int database, List<Bytes> keys) {
        var isThere = new HashMap<Bytes, Boolean>();
        long count = 0;
        for (var key : keys) {
            if (isThere.computeIfAbsent(key, it -> keyspace.stored(database, it) != null)) count++;
        }
        return count;
    }

    private Outcome getMany(int database, List<Bytes> keys) {
        var results = new ArrayList<Result>(keys.size());
        long bytes = 0;
        boolean lacksValues = false;
        for (var key : keys) {
            var row = joined(database, key);
            int length = LargeStrings.length(row);
            boolean isLarge = row != null && length != LargeStrings.NONE;
            var value = CollectionRow.isIn(row) ? null : keyspace.shown(row);
            bytes += isLarge ? length : value == null ? 0 : value.value().length();
            if (bytes > answerBytesMax) {
                return new Outcome.Refused(
                        new Refusal.OverLimit(Subject.ANSWER, bytes, answerBytesMax, "bytes"));
            }
            if (row != null && isLarge && assembles) value = assembled(row);
            lacksValues |= isLarge && !assembles;
            results.add(value == null ? Result.Absent.ABSENT : new Result.Found(value));
        }
        return lacksValues ? notReturned(bytes) : applied(new Result.Batch(results));
    }

    static Refusal tooLong(long bytes) {
        return new Refusal.OverLimit(Subject.ANSWER, bytes, Limits.ANSWER_BYTES_MAX, "bytes");
    }

    Outcome applied(Result result) {
        return new Outcome.Applied(result, keyspace.revision());
    }
}
