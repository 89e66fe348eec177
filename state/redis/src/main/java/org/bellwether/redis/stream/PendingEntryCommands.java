package org.bellwether.redis.stream;

import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.STREAM;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.KeyUse;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.stream.StreamKeys.Span;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The commands on a group's pending entries. Their arguments begin with the key and the group.
public final class PendingEntryCommands {
    private PendingEntryCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                STREAM.command("xack", -4, WRITE, FAST).key(RW, UPDATE)
                        .linearIn("IDs given")
                        .handledBy(PendingEntryCommands::xack)
                        .since("5.0.0", "Removes entries from the pending entries of a group."),
                STREAM.command("xautoclaim", -6, WRITE, FAST).key(RW, DELETE)
                        .tips("nondeterministic_output").linearIn("pending entries searched")
                        .keyUse((_, flagged) -> KeyUse.updating(flagged.written()))
                        .handledBy(Claiming::xautoclaim)
                        .since("6.2.0",
                                "Gives a consumer the pending entries that have been idle for long."),
                STREAM.command("xclaim", -6, WRITE, FAST).key(RW, UPDATE)
                        .tips("nondeterministic_output").linearIn("IDs given")
                        .keyUse((_, flagged) -> KeyUse.updating(flagged.written()))
                        .handledBy(Claiming::xclaim)
                        .since("5.0.0", "Gives a consumer the pending entries with these IDs."),
                STREAM.command("xnack", -7, WRITE, FAST).key(RW, UPDATE).linearIn("IDs given")
                        .handledBy(PendingEntryCommands::xnack)
                        .since("8.8.0",
                                "Gives pending entries back, so that any consumer can claim them."),
                STREAM.command("xpending", -3, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("pending entries searched")
                        .handledBy(PendingEntryCommands::xpending)
                        .since("5.0.0",
                                "Returns the entries that a group has read and not acknowledged."));
    }

    /// @throws CommandError if the key or the group is absent
    static ConsumerGroup group(Invocation call) {
        var group = groupOrNull(call);
        if (group == null) throw new CommandError(StreamArguments.noSuchKeyOrGroup(call, 1, 2));
        return group;
    }

    private static @Nullable ConsumerGroup groupOrNull(Invocation call) {
        var stream = StoredStream.find(call, call.key(1));
        return stream == null ? null : stream.group(call.raw(2));
    }

    private static void xack(Invocation call) {
        var group = groupOrNull(call);
        long count = 0;
        for (int i = 3; group != null && i < call.count(); i++) {
            if (group.acknowledge(StreamArguments.id(call, i))) count++;
        }
        call.reply().integer(count);
    }

    private static void xnack(Invocation call) {
        var group = group(call);
        if (!call.is(3, "silent") && !call.is(3, "fail") && !call.is(3, "fatal"))
            throw new CommandError("ERR mode must be SILENT, FAIL, or FATAL");
        Span ids = null;
        long count = call.is(3, "fatal") ? Long.MAX_VALUE : -1;
        boolean forces = false;
        for (int i = 4; i < call.count(); i++) {
            if (call.is(i, "ids") && i + 1 < call.count()) {
                ids = StreamArguments.countedIds(call, i + 1,
                        "ERR numids must be a positive integer",
                        "ERR number of IDs doesn't match numids");
                i = (int) ids.to() - 1;
            } else if (call.is(i, "retrycount") && i + 1 < call.count()) {
                count = call.integer(++i);
                if (count < 0) throw new CommandError("ERR Invalid RETRYCOUNT value, must be >= 0");
            } else if (call.is(i, "force")) {
                forces = true;
            } else {
                throw new CommandError(
                        "ERR Unrecognized XNACK option '" + StreamArguments.quoted(call, i) + "'");
            }
        }
        if (ids == null) throw new CommandError("ERR syntax error, expected IDS keyword");
        long released = 0;
        for (int i = (int) ids.from(); i < ids.to(); i++) {
            var id = StreamArguments.id(call, i);
            var pending = group.delivery(id);
            if (pending == null && (!forces || group.stream().fields(id) == null)) continue;
            long before = pending == null ? 0 : pending.count();
            group.deliver(new ConsumerGroup.Delivery(id, ConsumerGroup.RELEASED.number(), 0,
                    count >= 0 ? count : Math.max(0, call.is(3, "silent") ? before - 1 : before)));
            released++;
        }
        call.reply().integer(released);
    }

    private static void xpending(Invocation call) {
        if (call.count() == 3) {
            summarize(call, group(call));
            return;
        }
        if (call.count() < 6 || call.count() > 9) throw CommandError.syntax();
        boolean hasIdle = call.is(3, "idle");
        long idleMillisMin = hasIdle ? call.integer(4) : 0;
        int at = hasIdle ? 5 : 3;
        if (at + 2 >= call.count()) throw CommandError.syntax();
        long countMax = call.integer(at + 2);
        var first = StreamArguments.start(call, at);
        var last = StreamArguments.end(call, at + 1);
        var group = group(call);
        boolean hasConsumer = at + 3 < call.count();
        var consumer = hasConsumer ? group.consumer(call.raw(at + 3)) : null;
        if (hasConsumer && consumer == null) {
            call.reply().array(0);
        } else {
            list(call, group, group.pendingOf(consumer, first, last), idleMillisMin, countMax);
        }
    }

    private static void list(Invocation call, ConsumerGroup group, Span span, long idleMillisMin,
            long countMax) {
        var stream = group.stream();
        var reply = call.reply();
        long count = 0;
        var cursor = stream.tree.at(span.from());
        for (; cursor.position() < span.to() && count < countMax; cursor.next()) {
            var delivery = group.deliveryAt(cursor);
            long idleMillis = call.nowMillis() - delivery.atMillis();
            if (idleMillisMin != 0 && idleMillis < idleMillisMin) continue;
            count++;
            reply.array(4);
            EntryReplies.id(call, delivery.id());
            reply.bulkString(group.nameOf(delivery.consumer()));
            reply.integer(delivery.consumer() == ConsumerGroup.RELEASED.number()
                    ? -1
                    : Math.max(0, idleMillis));
            reply.integer(delivery.count());
        }
        reply.insertArray(0, count);
    }

    private static void summarize(Invocation call, ConsumerGroup group) {
        var reply = call.reply();
        var span = group.pendingOf(null);
        reply.array(4);
        reply.integer(span.size());
        if (span.size() == 0) {
            reply.nullBulkString();
            reply.nullBulkString();
            reply.nullArray();
            return;
        }
        var stream = group.stream();
        EntryReplies.id(call, StreamId.atEndOf(stream.tree.at(span.from()).key()));
        EntryReplies.id(call, StreamId.atEndOf(stream.tree.at(span.to() - 1).key()));
        int mark = reply.pendingBytes();
        long count = 0;
        for (var consumer : group.consumers()) {
            long pending = group.pendingOf(consumer).size();
            if (pending == 0) continue;
            count++;
            reply.array(2);
            reply.bulkString(consumer.name());
            reply.bulkString(Long.toString(pending));
        }
        reply.insertArray(mark, count);
    }
}
