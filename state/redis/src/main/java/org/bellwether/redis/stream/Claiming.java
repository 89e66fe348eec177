package org.bellwether.redis.stream;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.stream.ConsumerGroup.Consumer;
import org.bellwether.redis.stream.ConsumerGroup.Delivery;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// One run of `XCLAIM` or `XAUTOCLAIM`, which give pending entries to another consumer.
final class Claiming {
    private static final int DEFAULT_COUNT = 100;
    /// Redis's limit for the option `COUNT`.
    private static final long COUNT_MAX = Long.MAX_VALUE / StreamId.BYTES;
    /// `XAUTOCLAIM` examines at most this many pending entries for each one that it may claim.
    private static final int ATTEMPTS_PER_ENTRY = 10;

    private final Invocation call;
    private final long idleMillisMin;
    private boolean repliesIdsOnly;
    private boolean forces;
    private long deliveredMillis;
    /// Negative unless the command sets the count.
    private long deliveries = -1;
    private @Nullable Consumer consumer;
    private long claimed;
    /// Whether the command has done more than to note that its consumer has asked.
    private boolean hasChanged;

    private Claiming(Invocation call) {
        this.call = call;
        this.idleMillisMin = integer(4, "min-idle-time");
        this.deliveredMillis = call.nowMillis();
    }

    static void xclaim(Invocation call) {
        var group = PendingEntryCommands.group(call);
        var claiming = new Claiming(call);
        var ids = new ArrayList<StreamId>();
        for (int i = 5; i < call.count(); i++) {
            var id = StreamArguments.idOrNull(call, i);
            if (id == null) break;
            ids.add(id);
        }
        var lastId = claiming.parseOptions(5 + ids.size());
        claiming.see(group);
        if (lastId.isAfter(group.lastId())) {
            if (claiming.isReplicatedRead(ids, lastId) && !group.stream().isReplayOfVersion4())
                group.advanceTo(lastId);
            else
                group.setPosition(lastId, group.entriesRead());
            group.save();
            claiming.hasChanged = true;
        }
        for (var id : ids)
            claiming.claim(group, id, group.delivery(id));
        call.reply().insertArray(0, claiming.claimed);
        if (!claiming.hasChanged && !group.stream().isReplayOfVersion4()) call.keepContents();
    }

    /// Redis replicates each entry of an `XREADGROUP` in this form, and 7.0 sends no count of the
    /// entries read. An import would leave the group's lag too high.
    private boolean isReplicatedRead(List<StreamId> ids, StreamId lastId) {
        return forces && repliesIdsOnly && ids.equals(List.of(lastId));
    }

    private void see(ConsumerGroup group) {
        if (!group.stream().isReplayOfVersion4()) group.see(call.raw(3), call.key(1));
    }

    /// Parses the options of `XCLAIM`, and returns the value of `LASTID`.
    private StreamId parseOptions(int from) {
        var lastId = StreamId.MIN;
        for (int i = from; i < call.count(); i++) {
            boolean hasValue = i + 1 < call.count();
            if (call.is(i, "force")) {
                forces = true;
            } else if (call.is(i, "justid")) {
                repliesIdsOnly = true;
            } else if (call.is(i, "idle") && hasValue) {
                deliveredMillis = call.nowMillis() - integer(++i, "IDLE option");
            } else if (call.is(i, "time") && hasValue) {
                deliveredMillis = integer(++i, "TIME option");
            } else if (call.is(i, "retrycount") && hasValue) {
                deliveries = integer(++i, "RETRYCOUNT option");
            } else if (call.is(i, "lastid") && hasValue) {
                lastId = StreamArguments.id(call, ++i);
            } else {
                throw new CommandError(
                        "ERR Unrecognized XCLAIM option '" + StreamArguments.quoted(call, i) + "'");
            }
        }
        if (deliveredMillis < 0 || deliveredMillis > call.nowMillis())
            deliveredMillis = call.nowMillis();
        return lastId;
    }

    static void xautoclaim(Invocation call) {
        var claiming = new Claiming(call);
        var start = StreamArguments.start(call, 5);
        long countMax = DEFAULT_COUNT;
        for (int i = 6; i < call.count(); i++) {
            if (call.is(i, "count") && i + 1 < call.count()) {
                countMax = call.integer(++i, 1, COUNT_MAX, "ERR COUNT must be > 0");
            } else if (call.is(i, "justid")) {
                claiming.repliesIdsOnly = true;
            } else {
                throw CommandError.syntax();
            }
        }
        claiming.claimFrom(PendingEntryCommands.group(call), start, countMax);
    }

    private void claimFrom(ConsumerGroup group, StreamId start, long countMax) {
        see(group);
        var deleted = new ArrayList<StreamId>();
        var next = group.firstDelivery(null, start);
        long attempts = countMax * ATTEMPTS_PER_ENTRY;
        while (next != null && attempts-- > 0 && claimed + deleted.size() < countMax
                && !StreamReading.hasDeliveredEnough(call)) {
            if (!claim(group, next.id(), next)) deleted.add(next.id());
            next = group.firstDelivery(null, next.id().next());
        }
        var reply = call.reply();
        reply.insertArray(0, claimed);
        reply.array(deleted.size());
        for (var id : deleted)
            EntryReplies.id(call, id);
        int end = reply.pendingBytes();
        reply.array(3);
        EntryReplies.id(call, next == null ? StreamId.MIN : next.id());
        reply.moveBack(end, 0);
        if (!hasChanged && !group.stream().isReplayOfVersion4()) call.keepContents();
    }

    /// Claims an entry if it is due, and adds it to the reply. A deleted entry stops being pending.
    ///
    /// @return whether the entry exists
    private boolean claim(ConsumerGroup group, StreamId id, @Nullable Delivery pending) {
        var fields = group.stream().fields(id);
        if (fields == null) {
            hasChanged |= group.acknowledge(id);
            return false;
        }
        boolean isDue = pending == null
                ? forces
                : idleMillisMin <= 0 || call.nowMillis() - pending.atMillis() >= idleMillisMin;
        if (!isDue) return true;
        if (consumer == null) consumer = group.touch(call.raw(3), call.key(1));
        long count = pending == null
                ? (repliesIdsOnly ? 1 : 2)
                : repliesIdsOnly ? pending.count() : pending.nextCount();
        group.deliver(new Delivery(id, consumer.number(), deliveredMillis,
                deliveries >= 0 ? deliveries : count));
        if (repliesIdsOnly) {
            EntryReplies.id(call, id);
        } else {
            EntryReplies.entry(call, id, fields);
        }
        claimed++;
        hasChanged = true;
        return true;
    }

    private long integer(int index, String what) {
        return call.integer(index, Long.MIN_VALUE, Long.MAX_VALUE,
                "ERR Invalid " + what + " argument for " + call.name().toUpperCase(Locale.ROOT));
    }
}
