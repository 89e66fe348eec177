package org.bellwether.redis.stream;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.scope.StoredCollection;
import org.bellwether.machine.tree.Element;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// Everything that a stream holds, for `DUMP` and `RESTORE`. The arrays must not be changed.
///
/// @param entries      in the order of their IDs
/// @param lastId       the ID that the next entry must exceed
/// @param maxDeletedId [StreamId#MIN] if `XDEL` has deleted nothing
/// @param groups       in the order of their names
@SuppressWarnings("ArrayRecordComponent")
public record StreamContent(List<Entry> entries, StreamId lastId, StreamId maxDeletedId,
        long entriesAdded, List<Group> groups) {
    /// To make one element, and to compare it while sorting.
    private static final int ELEMENT_STEPS = 10;

    /// @param fields each field, followed by its value
    public record Entry(StreamId id, List<byte[]> fields) {}

    /// @param entriesRead -1 if it is unknown
    /// @param consumers   in the order of their names. The group's pending entries are those of its consumers
    public record Group(byte[] name, StreamId lastId, long entriesRead,
            List<Consumer> consumers) {}

    /// @param pending in the order of their IDs
    public record Consumer(byte[] name, long seenMillis, List<Pending> pending) {}

    public record Pending(StreamId id, long deliveredMillis, long deliveries) {}

    /// Reads a whole stream, and counts the work.
    public static StreamContent of(Invocation call, StoredCollection collection) {
        var stream = new StoredStream(call, collection);
        var entries = new ArrayList<Entry>();
        for (var cursor = stream.at(0); cursor.isValid(); cursor.next()) {
            var id = StreamId.atEndOf(cursor.key());
            var encoded = cursor.value();
            var fields = EntryFields.decode(encoded, call.work());
            call.work().hold(4 + fields.size(), encoded.length);
            entries.add(new Entry(id, fields));
        }
        var groups = new ArrayList<Group>();
        for (var group : stream.groups())
            groups.add(contentOf(group));
        return new StreamContent(entries, stream.lastId(), stream.maxDeletedId(),
                stream.entriesAdded(), groups);
    }

    private static Group contentOf(ConsumerGroup group) {
        var consumers = new ArrayList<Consumer>();
        var owners = new ArrayList<>(group.consumers());
        // The format has no entries without a consumer, so released ones get one.
        if (group.stream().hasNewRules() && group.pendingOf(ConsumerGroup.RELEASED).size() > 0) {
            var last = owners.isEmpty() ? Element.NONE : owners.getLast().name();
            owners.add(new ConsumerGroup.Consumer(
                    StreamKeys.join(last, Bytes.utf8("~released").array()),
                    ConsumerGroup.RELEASED.number(), 0, -1));
        }
        for (var consumer : owners) {
            var pending = new ArrayList<Pending>();
            var span = group.pendingOf(consumer);
            var cursor = group.stream().tree.at(span.from());
            for (; cursor.position() < span.to(); cursor.next()) {
                var delivery = group.deliveryAt(cursor);
                group.stream().scope.work().hold(4, 0);
                pending.add(new Pending(delivery.id(), delivery.atMillis(), delivery.count()));
            }
            consumers.add(new Consumer(consumer.name(), consumer.seenMillis(), pending));
        }
        return new Group(group.name(), group.lastId(), group.entriesRead(), consumers);
    }

    /// Fills an empty stream, and counts the work. The lists may have any order.
    ///
    /// @throws CommandError if a name or an ID is repeated, or an entry is invalid
    public void storeIn(Invocation call, StoredCollection empty) {
        var stream = new StoredStream(call, empty);
        var elements = new ArrayList<Element>();
        for (var group : groups)
            addElements(group, stream, elements);
        for (var entry : entries) {
            if (entry.id.isAfter(lastId) || entry.fields.size() % 2 != 0) throw badData();
            call.work().add(ELEMENT_STEPS);
            elements.add(new Element(StreamKeys.entry(entry.id),
                    EntryFields.encode(entry.fields, call.work())));
        }
        elements.sort(Element.BY_KEY);
        for (int i = 1; i < elements.size(); i++) {
            if (Arrays.equals(elements.get(i - 1).key(), elements.get(i).key())) throw badData();
        }
        stream.tree.load(elements);
        stream.setLength(entries.size());
        stream.setLastId(lastId);
        stream.setMaxDeletedId(maxDeletedId);
        stream.setEntriesAdded(entriesAdded);
    }

    private static void addElements(Group content, StoredStream stream, List<Element> elements) {
        var work = stream.scope.work();
        work.add(ELEMENT_STEPS);
        var group = new ConsumerGroup(stream, content.name, stream.newNumber());
        group.setPosition(content.lastId, content.entriesRead);
        elements.add(group.element());
        for (var each : content.consumers) {
            work.add(2L * ELEMENT_STEPS * (1 + each.pending.size()));
            var consumer = new ConsumerGroup.Consumer(each.name, stream.newNumber(),
                    each.seenMillis, each.seenMillis);
            elements.add(group.element(consumer));
            elements.add(group.nameElement(consumer));
            for (var pending : each.pending) {
                var delivery = new ConsumerGroup.Delivery(pending.id, consumer.number(),
                        pending.deliveredMillis, pending.deliveries);
                elements.add(group.element(delivery));
                elements.add(group.ownElement(delivery));
            }
        }
    }

    private static CommandError badData() {
        return new CommandError("ERR Bad data format");
    }
}
