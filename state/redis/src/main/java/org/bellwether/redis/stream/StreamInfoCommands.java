package org.bellwether.redis.stream;

import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.Family.STREAM;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.RO;

import java.util.List;
import org.bellwether.redis.command.CallReply;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.stream.ConsumerGroup.Consumer;
import org.bellwether.redis.stream.StoredStream.MessageNumber;
import org.bellwether.redis.stream.StreamKeys.Span;
import org.jspecify.annotations.Nullable;

/// The subcommands of `XINFO`. An instance performs one.
public final class StreamInfoCommands {
    private static final int DEFAULT_COUNT = 10;

    private final Invocation call;
    private final CallReply reply;
    private final StoredStream stream;

    private StreamInfoCommands(Invocation call) {
        var found = StoredStream.find(call, call.key(2));
        if (found == null) throw StreamArguments.noSuchKey();
        this.call = call;
        this.reply = call.reply();
        this.stream = found;
    }

    public static List<CommandDefinition> definitions() {
        return List.of(STREAM.container("xinfo", "5.0.0", subcommands())
                .since("5.0.0", "Commands that describe streams."));
    }

    private static List<CommandDefinition> subcommands() {
        return List.of(
                STREAM.command("xinfo|consumers", 4, READONLY).key(2, RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("consumers")
                        .handledBy(call -> new StreamInfoCommands(call).consumers())
                        .since("5.0.0", "Describes the consumers of a group."),
                STREAM.command("xinfo|groups", 3, READONLY).key(2, RO, ACCESS)
                        .linearIn("groups")
                        .handledBy(call -> new StreamInfoCommands(call).groups())
                        .since("5.0.0", "Describes the consumer groups."),
                STREAM.command("xinfo|stream", -3, READONLY).key(2, RO, ACCESS)
                        .linearIn("entries returned")
                        .handledBy(call -> new StreamInfoCommands(call).stream())
                        .since("5.0.0", "Describes a stream."));
    }

    private void consumers() {
        var group = stream.group(call.raw(3));
        if (group == null) throw StreamArguments.noSuchGroup(call);
        var consumers = group.consumers();
        reply.array(consumers.size());
        for (var consumer : consumers) {
            beginMap(call.isReplayOfVersion4() ? 3 : 4, consumer.name());
            field("pending", group.pendingOf(consumer).size());
            field("idle", Math.max(0, call.nowMillis() - consumer.seenMillis()));
            if (call.isReplayOfVersion4()) continue;
            field("inactive", consumer.activeMillis() < 0
                    ? -1
                    : Math.max(0, call.nowMillis() - consumer.activeMillis()));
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
        reply.map(call.isReplayOfVersion4() ? 10 : 16);
        counters();
        field("groups", stream.groupCount());
        entry("first-entry", 0);
        entry("last-entry", stream.length() - 1);
    }

    private void full(long countMax) {
        reply.map(call.isReplayOfVersion4() ? 9 : 15);
        counters();
        reply.bulkString("entries");
        EntryReplies.entries(call, stream, new Span(0, stream.length()).first(countMax));
        var groups = stream.groups();
        reply.bulkString("groups");
        reply.array(groups.size());
        for (var group : groups) {
            beginMap(call.isReplayOfVersion4() ? 7 : 8, group.name());
            position(group);
            pending(group, null, countMax);
            var consumers = group.consumers();
            reply.bulkString("consumers");
            reply.array(consumers.size());
            for (var consumer : consumers) {
                beginMap(call.isReplayOfVersion4() ? 4 : 5, consumer.name());
                field("seen-time", consumer.seenMillis());
                if (!call.isReplayOfVersion4()) field("active-time", consumer.activeMillis());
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
        if (call.isReplayOfVersion4()) return;
        var messages = new KnownMessages(stream);
        field("idmp-duration", messages.setting(MessageNumber.SECONDS));
        field("idmp-maxsize", messages.setting(MessageNumber.SIZE_MAX));
        field("pids-tracked", messages.producers());
        field("iids-tracked", messages.size());
        field("iids-added", stream.number(MessageNumber.ADDED));
        field("iids-duplicates", stream.number(MessageNumber.REPEATED));
    }

    private void entry(String name, long index) {
        reply.bulkString(name);
        if (stream.length() == 0) {
            reply.nullBulkString();
        } else {
            EntryReplies.entry(call, stream.at(index));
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
        if (consumer == null && !call.isReplayOfVersion4())
            field("nacked-count", group.pendingOf(ConsumerGroup.RELEASED).size());
        reply.bulkString("pending");
        reply.array(shown.size());
        for (var cursor = stream.tree.at(all.from()); cursor.position() < shown.to(); cursor
                .next()) {
            var delivery = group.deliveryAt(cursor);
            reply.array(consumer == null ? 4 : 3);
            EntryReplies.id(call, delivery.id());
            if (consumer == null) reply.bulkString(group.nameOf(delivery.consumer()));
            reply.integer(delivery.atMillis());
            reply.integer(delivery.count());
        }
    }

    private void beginMap(int pairs, byte[] name) {
        reply.map(pairs);
        reply.bulkString("name");
        reply.bulkString(name);
    }

    private void field(String name, long value) {
        reply.bulkString(name);
        reply.integer(value);
    }

    private void field(String name, StreamId id) {
        reply.bulkString(name);
        EntryReplies.id(call, id);
    }

    private void optionalField(String name, @Nullable Long value) {
        reply.bulkString(name);
        if (value == null) {
            reply.nullBulkString();
        } else {
            reply.integer(value);
        }
    }
}
