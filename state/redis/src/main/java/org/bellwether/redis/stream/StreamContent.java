package org.bellwether.redis.stream;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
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
        long entriesAdded, List<Group> groups) implements StreamSource {
    /// To make one element, and to compare it while sorting.
    private static final int ELEMENT_STEPS = 10;

    /// @param fields each field, followed by its value
    public record Entry(StreamId id, List<byte[]> fields) {}

    /// @param entriesRead -1 if it is unknown
    /// @param consumers   in the order of their names
    /// @param released    the pending entries that no consumer has
    public record Group(byte[] name, StreamId lastId, long entriesRead, List<Consumer> consumers,
            SortedMap<StreamId, Pending> released) implements GroupSource {
        @Override
        public long pendingCount() {
            return owners().stream().mapToLong(OwnerSource::pendingCount).sum();
        }

        @Override
        public void forEachPending(java.util.function.Consumer<Pending> action) {
            Stream.concat(consumers.stream().flatMap(each -> each.pending.stream()),
                    released.values().stream()).sorted(Comparator.comparing(Pending::id))
                    .forEach(action);
        }

        @Override
        public List<OwnerSource> owners() {
            var all = new ArrayList<>(consumers);
            if (!released.isEmpty()) {
                all.add(new Consumer(
                        StreamKeys.join(all.isEmpty() ? Element.NONE : all.getLast().name,
                                ConsumerGroup.RELEASED_NAME.array()),
                        0, -1, List.copyOf(released.values())));
            }
            return all.stream().map(each -> new OwnerSource(each.name, each.seenMillis,
                    each.pending.size(),
                    action -> each.pending.forEach(pending -> action.accept(pending.id)))).toList();
        }
    }

    /// @param activeMillis -1 if the consumer has never got an entry
    /// @param pending      in the order of their IDs
    public record Consumer(byte[] name, long seenMillis, long activeMillis,
            List<Pending> pending) {}

    /// A message of `XADD … IDMP`, with the ID that it got.
    public record Message(byte[] producer, byte[] name, StreamId id) {}

    public record Pending(StreamId id, long deliveredMillis, long deliveries) {}

    @Override
    public void forEachEntry(java.util.function.Consumer<Entry> action) {
        entries.forEach(action);
    }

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
        for (var consumer : group.consumers()) {
            consumers.add(new Consumer(consumer.name(), consumer.seenMillis(),
                    consumer.activeMillis(), pendingOf(group, consumer)));
        }
        var released = new TreeMap<StreamId, Pending>();
        if (!group.stream().isReplayOfVersion4())
            pendingOf(group, ConsumerGroup.RELEASED).forEach(each -> released.put(each.id, each));
        return new Group(group.name(), group.lastId(), group.entriesRead(), consumers, released);
    }

    private static List<Pending> pendingOf(ConsumerGroup group, ConsumerGroup.Consumer consumer) {
        var pending = new ArrayList<Pending>();
        var span = group.pendingOf(consumer);
        var cursor = group.stream().tree.at(span.from());
        for (; cursor.position() < span.to(); cursor.next()) {
            var delivery = group.deliveryAt(cursor);
            group.stream().scope.work().hold(4, 0);
            pending.add(new Pending(delivery.id(), delivery.atMillis(), delivery.count()));
        }
        return pending;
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
                    each.seenMillis, each.activeMillis);
            elements.add(group.element(consumer));
            elements.add(group.nameElement(consumer));
            addElements(each.pending, group, consumer, elements);
        }
        work.add(2L * ELEMENT_STEPS * content.released.size());
        addElements(content.released.values(), group, ConsumerGroup.RELEASED, elements);
    }

    private static void addElements(Collection<Pending> all, ConsumerGroup group,
            ConsumerGroup.Consumer owner, List<Element> elements) {
        for (var pending : all) {
            var delivery = new ConsumerGroup.Delivery(pending.id, owner.number(),
                    pending.deliveredMillis, pending.deliveries);
            elements.add(group.element(delivery));
            elements.add(group.ownElement(delivery));
        }
    }

    /// Gives a restored stream its settings and messages of `IDMP`.
    public static void storeMessages(Invocation call, StoredCollection stream, long seconds,
            long sizeMax, List<Message> messages) {
        var known = new KnownMessages(new StoredStream(call, stream));
        known.configure(StoredStream.MessageNumber.SECONDS,
                Math.clamp(seconds, 1, IdempotentAdd.SECONDS_MAX));
        known.configure(StoredStream.MessageNumber.SIZE_MAX,
                Math.clamp(sizeMax, 1, IdempotentAdd.SIZE_MAX));
        for (var message : messages)
            known.addIfNew(message.producer, message.name, message.id);
    }

    private static CommandError badData() {
        return new CommandError("ERR Bad data format");
    }
}
