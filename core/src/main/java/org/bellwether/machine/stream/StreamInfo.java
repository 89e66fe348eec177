package org.bellwether.machine.stream;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallReply;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.stream.ConsumerGroup.Consumer;
import org.bellwether.machine.stream.StreamKeys.Span;
import org.jspecify.annotations.Nullable;

/// One run of a subcommand of `XINFO`.
final class StreamInfo {
    private static final int DEFAULT_COUNT = 10;

    private final Invocation call;
    private final CallReply reply;
    private final StoredStream stream;

    private StreamInfo(Invocation call) {
        var found = StoredStream.find(call, 2);
        if (found == null) throw StreamArguments.noSuchKey();
        this.call = call;
        this.reply = call.reply();
        this.stream = found;
    }

    static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.XINFO_CONSUMERS, call -> new StreamInfo(call).consumers());
        handlers.put(RedisCommand.XINFO_GROUPS, call -> new StreamInfo(call).groups());
        handlers.put(RedisCommand.XINFO_STREAM, call -> new StreamInfo(call).stream());
    }

    private void consumers() {
        var group = stream.group(call.argument(3));
        if (group == null) throw StreamArguments.noSuchGroup(call);
        var consumers = group.consumers();
        reply.array(consumers.size());
        for (var consumer : consumers) {
            beginMap(3, consumer.name());
            field("pending", group.pendingOf(consumer).size());
            field("idle", Math.max(0, call.nowMillis() - consumer.seenMillis()));
        }
    }

    private void groups() {
        var groups = stream.groups();
        reply.array(groups.size());
        for (var group : groups) {
            beginMap(6, group.name());
            field("consumers", group.consumerSpan().size());
            field("pending", group.pendingOf(null).size());
            position(group);
        }
    }

    private void stream() {
        if (call.count() == 3) {
            summary();
            return;
        }
        boolean hasCount = call.count() == 6 && call.is(4, "count");
        if (!call.is(3, "full") || call.count() != 4 && !hasCount)
            throw StreamArguments.subcommandSyntax(call, "XINFO");
        long count = hasCount ? call.integer(5) : DEFAULT_COUNT;
        full(count > 0 ? count : count == 0 ? Long.MAX_VALUE : DEFAULT_COUNT);
    }

    private void summary() {
        reply.map(10);
        counters();
        field("groups", stream.groupCount());
        entry("first-entry", 0);
        entry("last-entry", stream.length() - 1);
    }

    private void full(long countMax) {
        reply.map(9);
        counters();
        reply.string("entries");
        stream.reply(new Span(0, stream.length()).first(countMax));
        var groups = stream.groups();
        reply.string("groups");
        reply.array(groups.size());
        for (var group : groups) {
            beginMap(7, group.name());
            position(group);
            pending(group, null, countMax);
            var consumers = group.consumers();
            reply.string("consumers");
            reply.array(consumers.size());
            for (var consumer : consumers) {
                beginMap(4, consumer.name());
                field("seen-time", consumer.seenMillis());
                pending(group, consumer, countMax);
            }
        }
    }

    private void counters() {
        long nodes = Math.ceilDiv(stream.length(), Trimming.NODE_ENTRIES);
        field("length", stream.length());
        field("radix-tree-keys", nodes);
        field("radix-tree-nodes", nodes + 1);
        field("last-generated-id", stream.lastId());
        field("max-deleted-entry-id", stream.maxDeletedId());
        field("entries-added", stream.entriesAdded());
        field("recorded-first-entry-id", stream.firstEntryId());
    }

    private void entry(String name, long index) {
        reply.string(name);
        if (stream.length() == 0) {
            reply.nullString();
        } else {
            stream.reply(stream.at(index));
        }
    }

    private void position(ConsumerGroup group) {
        long read = group.entriesRead();
        field("last-delivered-id", group.lastId());
        optionalField("entries-read", read == StoredStream.UNKNOWN ? null : Long.valueOf(read));
        optionalField("lag", group.lag());
    }

    private void pending(ConsumerGroup group, @Nullable Consumer consumer, long countMax) {
        var all = group.pendingOf(consumer);
        var shown = all.first(countMax);
        field("pel-count", all.size());
        reply.string("pending");
        reply.array(shown.size());
        for (var cursor = stream.tree.at(all.from()); cursor.position() < shown.to(); cursor
                .next()) {
            var delivery = group.deliveryAt(cursor);
            reply.array(consumer == null ? 4 : 3);
            stream.reply(delivery.id());
            if (consumer == null) reply.string(group.nameOf(delivery.consumer()));
            reply.integer(delivery.atMillis());
            reply.integer(delivery.count());
        }
    }

    private void beginMap(int pairs, byte[] name) {
        reply.map(pairs);
        reply.string("name");
        reply.string(name);
    }

    private void field(String name, long value) {
        reply.string(name);
        reply.integer(value);
    }

    private void field(String name, StreamId id) {
        reply.string(name);
        stream.reply(id);
    }

    private void optionalField(String name, @Nullable Long value) {
        reply.string(name);
        if (value == null) {
            reply.nullString();
        } else {
            reply.integer(value);
        }
    }
}
