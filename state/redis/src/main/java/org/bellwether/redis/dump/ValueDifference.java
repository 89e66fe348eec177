package org.bellwether.redis.dump;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.TreeDifference;
import org.bellwether.machine.tree.TreeReader;
import org.bellwether.redis.collection.HashOrder;
import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.hash.StoredHash;
import org.bellwether.redis.set.StoredSet;
import org.bellwether.redis.stream.StreamDifference;
import org.bellwether.redis.toolkit.GrowingCommand;
import org.bellwether.redis.toolkit.Words;
import org.bellwether.redis.zset.StoredSortedSet;
import org.jspecify.annotations.Nullable;

/// Makes the commands that turn one state of a key into another on a Redis replica.
public final class ValueDifference {
    /// Elements that are in memory together, to be pushed in reverse order.
    private static final int REVERSED_MAX = 16;

    private final RdbFormat format;
    private final LongPredicate wasWritten;
    private final Consumer<List<byte[]>> commands;
    private final Consumer<List<byte[]>> newerCommands;

    /// @param format        says what the replica knows
    /// @param wasWritten    see [TreeDifference]
    /// @param newerCommands gets those that the replica may not know. They may run after later commands
    ///                      on other keys
    public ValueDifference(RdbFormat format, LongPredicate wasWritten,
            Consumer<List<byte[]>> commands, Consumer<List<byte[]>> newerCommands) {
        this.format = format;
        this.wasWritten = wasWritten;
        this.commands = commands;
        this.newerCommands = newerCommands;
    }

    /// Each value is null if the key is absent.
    public void add(Bytes key, @Nullable RawValue before, @Nullable RawValue after) {
        if (after == null) {
            if (before != null) commands.accept(Words.of("UNLINK", key));
            return;
        }
        var base = before != null && before.type() == after.type() ? before : null;
        if (after.type() == ValueType.STRING) {
            commands.accept(Words.of("SET", key, after.string()));
        } else {
            if (before != null && base == null) commands.accept(Words.of("UNLINK", key));
            addElements(key, base, after);
        }
        // A collection that was empty in between has lost its deadline.
        if (after.expires())
            commands.accept(Words.of("PEXPIREAT", key, after.expiresMillis()));
        else if (base != null && base.expires()) commands.accept(Words.of("PERSIST", key));
    }

    private void addElements(Bytes key, @Nullable RawValue before, RawValue after) {
        var difference = new TreeDifference(before == null ? TreeReader.EMPTY : before.tree(),
                after.tree(), wasWritten);
        switch (after.type()) {
            case STRING -> throw new IllegalArgumentException("a string has no elements");
            case LIST -> addList(key, difference);
            case SET -> addSet(key, difference);
            case ZSET -> addSortedSet(key, difference);
            case HASH -> addHash(key, difference);
            case STREAM -> new StreamDifference(key, format.isOfRedis7(), commands)
                    .add(before == null ? null : before.stream(), after.stream(), difference);
        }
    }

    /// A queue changes at its ends, so the elements between them stay.
    private void addList(Bytes key, TreeDifference difference) {
        var run = difference.longestRun();
        var list = difference.after();
        commands.accept(run.size() == 0
                ? Words.of("UNLINK", key)
                : Words.of("LTRIM", key, run.startBefore(), run.startBefore() + run.size() - 1));
        var left = new GrowingCommand(commands, "LPUSH", key);
        for (long end = run.startAfter(); end > 0; end -= REVERSED_MAX) {
            var elements = new ArrayDeque<byte[]>();
            list.forEach(Math.max(0, end - REVERSED_MAX), end, each -> elements.push(each.value()));
            elements.forEach(left::add);
        }
        left.flush();
        var right = new GrowingCommand(commands, "RPUSH", key);
        list.forEach(run.startAfter() + run.size(), list.size(), each -> right.add(each.value()));
        right.flush();
    }

    private void addSet(Bytes key, TreeDifference difference) {
        var removed = new GrowingCommand(commands, "SREM", key);
        var added = new GrowingCommand(commands, "SADD", key);
        difference.forEach(StoredSet.MEMBERS, (before, after) -> {
            if (before != null) removed.add(HashOrder.name(before.key()));
            if (after != null) added.add(HashOrder.name(after.key()));
        });
        removed.flush();
        added.flush();
    }

    /// A member with a new score is removed in one place and added in another, so all removals come first.
    private void addSortedSet(Bytes key, TreeDifference difference) {
        var removed = new GrowingCommand(commands, "ZREM", key);
        difference.forEach(StoredSortedSet.BY_SCORE, (before, _) -> {
            if (before != null) removed.add(StoredSortedSet.memberIn(before).member());
        });
        removed.flush();
        var added = new GrowingCommand(commands, "ZADD", key);
        difference.forEach(StoredSortedSet.BY_SCORE, (_, after) -> {
            if (after == null) return;
            var member = StoredSortedSet.memberIn(after);
            added.add(member.scoreText(), member.member());
        });
        added.flush();
    }

    private void addHash(Bytes key, TreeDifference difference) {
        var removed = new GrowingCommand(commands, "HDEL", key);
        var added = new GrowingCommand(commands, "HSET", key);
        difference.forEach(StoredHash.FIELDS, (before, after) -> {
            if (after != null) {
                var field = StoredHash.fieldIn(after);
                added.add(field.name(), field.value());
            } else if (before != null) {
                removed.add(HashOrder.name(before.key()));
            }
        });
        added.flush();
        removed.flush();
        addDates(key, difference);
    }

    /// Sends the dates of a hash whose fields the replica has already.
    public void addDates(Bytes key, RawValue hash) {
        addDates(key, new TreeDifference(TreeReader.EMPTY, hash.tree(), wasWritten));
    }

    private void addDates(Bytes key, TreeDifference difference) {
        if (!format.isOfRedis7() || StoredHash.earliestDate(difference.after()) == HashField.NEVER)
            return;
        difference.forEach(StoredHash.FIELDS, (_, after) -> {
            var field = after == null ? null : StoredHash.fieldIn(after);
            if (field != null && field.expires()) {
                newerCommands.accept(Words.of("HPEXPIREAT", key, field.expiresMillis(), "FIELDS", 1,
                        field.name()));
            }
        });
    }
}
