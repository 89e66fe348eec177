package org.bellwether.machine.stream;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.stream.StreamKeys.Span;
import org.jspecify.annotations.Nullable;

/// The commands on a group's pending entries. Their arguments begin with the key and the group.
final class PendingCalls {
    private PendingCalls() {}

    static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.XACK, PendingCalls::xack);
        handlers.put(RedisCommand.XAUTOCLAIM, Claiming::xautoclaim);
        handlers.put(RedisCommand.XCLAIM, Claiming::xclaim);
        handlers.put(RedisCommand.XPENDING, PendingCalls::xpending);
    }

    /// @throws CallError if the key or the group is absent
    static ConsumerGroup group(Invocation call) {
        var group = groupOrNull(call);
        if (group == null) throw new CallError(StreamArguments.noSuchKeyOrGroup(call, 1, 2));
        return group;
    }

    private static @Nullable ConsumerGroup groupOrNull(Invocation call) {
        var stream = StoredStream.find(call, 1);
        return stream == null ? null : stream.group(call.argument(2));
    }

    private static void xack(Invocation call) {
        var group = groupOrNull(call);
        long count = 0;
        for (int i = 3; group != null && i < call.count(); i++) {
            if (group.acknowledge(StreamArguments.id(call, i))) count++;
        }
        call.reply().integer(count);
    }

    private static void xpending(Invocation call) {
        if (call.count() == 3) {
            summarize(call, group(call));
            return;
        }
        if (call.count() < 6 || call.count() > 9) throw CallError.syntax();
        boolean hasIdle = call.is(3, "idle");
        long idleMillisMin = hasIdle ? call.integer(4) : 0;
        int at = hasIdle ? 5 : 3;
        if (at + 2 >= call.count()) throw CallError.syntax();
        long countMax = call.integer(at + 2);
        var first = StreamArguments.start(call, at);
        var last = StreamArguments.end(call, at + 1);
        var group = group(call);
        boolean hasConsumer = at + 3 < call.count();
        var consumer = hasConsumer ? group.consumer(call.argument(at + 3)) : null;
        if (hasConsumer && consumer == null) {
            call.reply().array(0);
        } else {
            list(group, group.pendingOf(consumer, first, last), idleMillisMin, countMax);
        }
    }

    private static void list(ConsumerGroup group, Span span, long idleMillisMin, long countMax) {
        var stream = group.stream();
        var reply = stream.call.reply();
        long count = 0;
        var cursor = stream.tree.at(span.from());
        for (; cursor.position() < span.to() && count < countMax; cursor.next()) {
            var delivery = group.deliveryAt(cursor);
            long idleMillis = stream.call.nowMillis() - delivery.atMillis();
            if (idleMillisMin != 0 && idleMillis < idleMillisMin) continue;
            count++;
            reply.array(4);
            stream.reply(delivery.id());
            reply.string(group.nameOf(delivery.consumer()));
            reply.integer(Math.max(0, idleMillis));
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
            reply.nullString();
            reply.nullString();
            reply.nullArray();
            return;
        }
        var stream = group.stream();
        stream.reply(StreamId.atEndOf(stream.tree.at(span.from()).key()));
        stream.reply(StreamId.atEndOf(stream.tree.at(span.to() - 1).key()));
        int mark = reply.mark();
        long count = 0;
        for (var consumer : group.consumers()) {
            long pending = group.pendingOf(consumer).size();
            if (pending == 0) continue;
            count++;
            reply.array(2);
            reply.string(consumer.name());
            reply.string(Long.toString(pending));
        }
        reply.insertArray(mark, count);
    }
}
