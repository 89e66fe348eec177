package org.bellwether.redis.stream;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.machine.tree.TreeDifference;
import org.bellwether.machine.tree.TreeReader;
import org.bellwether.redis.stream.RawStream.RawGroup;
import org.bellwether.redis.toolkit.GrowingCommand;
import org.bellwether.redis.toolkit.Words;
import org.jspecify.annotations.Nullable;

/// Makes the commands that turn one state of a stream into another on a Redis replica.
public final class StreamDifference {
    private static final String PLACEHOLDER = "placeholder";

    private final Bytes key;
    private final boolean knowsCounters;
    private final Consumer<List<byte[]>> commands;
    /// Pending entries that the stream lacks, and the replica too. `XCLAIM` needs them, so they are
    /// added for a moment.
    private final NavigableSet<StreamId> missing = new TreeSet<>();

    /// @param knowsCounters whether the replica is Redis 7.0 or later
    public StreamDifference(Bytes key, boolean knowsCounters, Consumer<List<byte[]>> commands) {
        this.key = key;
        this.knowsCounters = knowsCounters;
        this.commands = commands;
    }

    /// @param before null if the key is absent
    public void add(@Nullable RawStream before, RawStream after, TreeDifference difference) {
        if (before != null && !isContinued(before, after, difference)) {
            send("UNLINK", key);
            add(null, after, new TreeDifference(TreeReader.EMPTY, difference.after(), _ -> true));
            return;
        }
        if (before == null) {
            send("XGROUP", "CREATE", key, PLACEHOLDER, 0, "MKSTREAM");
            send("XGROUP", "DESTROY", key, PLACEHOLDER);
        }
        difference.forEach(StreamKeys.GROUP_PENDING, (_, pending) -> {
            var id = pending == null ? null : StreamId.atEndOf(pending.key());
            if (id != null && !after.has(id) && (before == null || !before.has(id)))
                missing.add(id);
        });
        addEntries(difference);
        var groups = new HashMap<Long, RawGroup>();
        after.groups().forEach(group -> groups.put(group.number, group));
        addGroups(groups, difference);
        removeEntries(after, difference);
        if (knowsCounters) {
            send("XSETID", key, after.lastId(), "ENTRIESADDED", after.entriesAdded(),
                    "MAXDELETEDID", after.maxDeletedId());
        } else {
            send("XSETID", key, after.lastId());
        }
    }

    /// Whether commands can lead from one state to the other. Another stream in the same key, or an ID
    /// that was set back, must be sent whole.
    private static boolean isContinued(RawStream before, RawStream after,
            TreeDifference difference) {
        boolean[] fits = {!before.maxDeletedId().isAfter(after.maxDeletedId())};
        difference.forEach(StreamKeys.ENTRY, (_, entry) -> fits[0] &= entry == null
                || StreamId.atEndOf(entry.key()).isAfter(before.lastId()));
        difference.forEach(StreamKeys.GROUP_PENDING, (_, pending) -> fits[0] &= pending == null
                || before.has(StreamId.atEndOf(pending.key()))
                || StreamId.atEndOf(pending.key()).isAfter(before.lastId()));
        // A name keeps its number, and a number its name.
        for (byte kind : new byte[]{StreamKeys.GROUP, StreamKeys.CONSUMER}) {
            difference.forEach(kind, (one, other) -> fits[0] &= one == null || other == null
                    || numberIn(one.value(), 0) == numberIn(other.value(), 0));
        }
        difference.forEach(StreamKeys.CONSUMER_NAME,
                (one, other) -> fits[0] &= one == null || other == null);
        for (var group : before.groups()) {
            for (var other : after.groups())
                fits[0] &= group.number != other.number
                        || Arrays.equals(group.name(), other.name());
        }
        return fits[0];
    }

    private static long numberIn(byte[] bytes, int at) {
        return ByteBuffer.wrap(bytes).getLong(at);
    }

    private void addEntries(TreeDifference difference) {
        var placeholders = new TreeSet<>(missing);
        difference.forEach(StreamKeys.ENTRY, (_, element) -> {
            if (element == null) return;
            var entry = RawStream.entryIn(element);
            addPlaceholders(placeholders.headSet(entry.id()));
            var words = Words.of("XADD", key, entry.id());
            words.addAll(entry.fields());
            commands.accept(words);
        });
        addPlaceholders(placeholders);
    }

    private void addPlaceholders(Set<StreamId> ids) {
        ids.forEach(id -> send("XADD", key, id, PLACEHOLDER, ""));
        ids.clear();
    }

    /// Trimming leaves the greatest deleted ID as it is, and `XSETID` cannot set that back to none.
    private void removeEntries(RawStream after, TreeDifference difference) {
        var first = after.firstId();
        var deleted = new GrowingCommand(commands, "XDEL", key);
        boolean[] trims = {false};
        Consumer<StreamId> remove = id -> {
            if (first == null || first.isAfter(id))
                trims[0] = true;
            else
                deleted.add(Words.of(id).getFirst());
        };
        missing.forEach(remove);
        difference.forEach(StreamKeys.ENTRY, (entry, _) -> {
            if (entry != null) remove.accept(StreamId.atEndOf(entry.key()));
        });
        deleted.flush();
        if (trims[0] && first == null) send("XTRIM", key, "MAXLEN", 0);
        if (trims[0] && first != null) send("XTRIM", key, "MINID", first);
    }

    /// @param groups that the stream has now, by their numbers
    private void addGroups(Map<Long, RawGroup> groups,
            TreeDifference difference) {
        difference.forEach(StreamKeys.GROUP, (before, after) -> {
            if (after != null)
                setPosition(Objects.requireNonNull(groups.get(numberIn(after.value(), 0))),
                        before == null);
            else if (before != null)
                send("XGROUP", "DESTROY", key, StreamKeys.groupName(before.key()));
        });
        difference.forEach(StreamKeys.GROUP_PENDING, (before, after) -> {
            var element = Objects.requireNonNull(after == null ? before : after);
            var group = groups.get(numberIn(element.key(), 1));
            if (group == null) return;
            var delivery = RawStream.deliveryIn(element);
            if (after == null) {
                send("XACK", key, group.name(), delivery.id());
            } else {
                send("XCLAIM", key, group.name(), group.nameOf(delivery.consumer()), 0,
                        delivery.id(), "TIME", delivery.atMillis(), "RETRYCOUNT", delivery.count(),
                        "FORCE", "JUSTID");
            }
        });
        difference.forEach(StreamKeys.CONSUMER, (before, after) -> {
            var element = Objects.requireNonNull(after == null ? before : after);
            var group = groups.get(numberIn(element.key(), 1));
            if (group != null && (before == null || after == null)) {
                send("XGROUP", before == null ? "CREATECONSUMER" : "DELCONSUMER", key, group.name(),
                        StreamKeys.consumerName(element.key()));
            }
        });
    }

    private void setPosition(RawGroup group, boolean isNew) {
        var words = Words.of("XGROUP", isNew ? "CREATE" : "SETID", key, group.name(),
                group.lastId());
        if (knowsCounters) words.addAll(Words.of("ENTRIESREAD", group.entriesRead()));
        commands.accept(words);
    }

    private void send(Object... words) {
        commands.accept(Words.of(words));
    }
}
