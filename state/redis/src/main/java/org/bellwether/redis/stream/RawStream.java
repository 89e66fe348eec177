package org.bellwether.redis.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.TreeReader;
import org.bellwether.machine.tree.Work;
import org.jspecify.annotations.Nullable;

/// A stream of any size in a state that does not change, for readers of a whole view.
public final class RawStream implements StreamSource {
    private static final byte[] ENTRIES = {StreamKeys.ENTRY};

    private final TreeReader tree;
    private final long[] numbers;

    /// @param numbers see [CollectionRow#numbers]
    public RawStream(TreeReader tree, long[] numbers) {
        this.tree = tree;
        this.numbers = Arrays.copyOf(numbers, Math.max(numbers.length, StoredStream.COUNTERS));
    }

    @Override
    public void forEachEntry(Consumer<StreamContent.Entry> action) {
        tree.forEach(ENTRIES, element -> action.accept(entryIn(element)));
    }

    static StreamContent.Entry entryIn(Element element) {
        return new StreamContent.Entry(StreamId.atEndOf(element.key()),
                EntryFields.decode(element.value(), new Work(Long.MAX_VALUE)));
    }

    /// Whether `XADD … IDMP` has left anything.
    public boolean remembersMessages() {
        return tree.count(StreamKeys.MESSAGES) > 0;
    }

    boolean has(StreamId id) {
        return tree.get(StreamKeys.entry(id)) != null;
    }

    /// Returns null if there is no entry.
    @Nullable
    StreamId firstId() {
        var first = new ArrayList<StreamId>(1);
        long rank = tree.rank(ENTRIES);
        tree.forEach(rank, rank + 1, element -> first.add(StreamId.atEndOf(element.key())));
        return first.isEmpty() ? null : first.getFirst();
    }

    @Override
    public StreamId lastId() {
        return new StreamId(numbers[StoredStream.LAST_ID], numbers[StoredStream.LAST_ID + 1]);
    }

    @Override
    public StreamId maxDeletedId() {
        return new StreamId(numbers[StoredStream.MAX_DELETED_ID],
                numbers[StoredStream.MAX_DELETED_ID + 1]);
    }

    @Override
    public long entriesAdded() {
        return numbers[StoredStream.ENTRIES_ADDED];
    }

    @Override
    public List<RawGroup> groups() {
        var groups = new ArrayList<RawGroup>();
        tree.forEach(new byte[]{StreamKeys.GROUP}, element -> groups.add(new RawGroup(element)));
        return groups;
    }

    /// One of its consumer groups.
    public final class RawGroup implements GroupSource {
        final long number;
        private final byte[] name;
        private final StreamId lastId;
        private final long entriesRead;

        private RawGroup(Element element) {
            var value = ByteBuffer.wrap(element.value());
            this.name = StreamKeys.groupName(element.key());
            this.number = value.getLong();
            this.lastId = StreamId.read(value);
            this.entriesRead = value.getLong();
        }

        @Override
        public byte[] name() {
            return name;
        }

        @Override
        public StreamId lastId() {
            return lastId;
        }

        @Override
        public long entriesRead() {
            return entriesRead;
        }

        @Override
        public long pendingCount() {
            return tree.count(StreamKeys.prefix(StreamKeys.GROUP_PENDING, number));
        }

        @Override
        public void forEachPending(Consumer<StreamContent.Pending> action) {
            tree.forEach(StreamKeys.prefix(StreamKeys.GROUP_PENDING, number), element -> {
                var delivery = deliveryIn(element);
                action.accept(new StreamContent.Pending(delivery.id(), delivery.atMillis(),
                        delivery.count()));
            });
        }

        byte[] nameOf(long consumer) {
            return Objects.requireNonNullElse(tree.get(
                    StreamKeys.join(StreamKeys.prefix(StreamKeys.CONSUMER_NAME, number), consumer)),
                    ConsumerGroup.RELEASED_NAME.array());
        }

        @Override
        public List<OwnerSource> owners() {
            var owners = new ArrayList<OwnerSource>();
            tree.forEach(StreamKeys.prefix(StreamKeys.CONSUMER, number), element -> {
                var value = ByteBuffer.wrap(element.value());
                owners.add(owner(StreamKeys.consumerName(element.key()), value.getLong(),
                        value.getLong()));
            });
            var released = owner(
                    StreamKeys.join(owners.isEmpty() ? Element.NONE : owners.getLast().name(),
                            ConsumerGroup.RELEASED_NAME.array()),
                    ConsumerGroup.RELEASED.number(), 0);
            if (released.pendingCount() > 0) owners.add(released);
            return owners;
        }

        private OwnerSource owner(byte[] ownerName, long consumer, long seenMillis) {
            var prefix = StreamKeys.join(StreamKeys.prefix(StreamKeys.CONSUMER_PENDING, number),
                    consumer);
            return new OwnerSource(ownerName, seenMillis, tree.count(prefix),
                    action -> tree.forEach(prefix,
                            element -> action.accept(StreamId.atEndOf(element.key()))));
        }
    }

    static ConsumerGroup.Delivery deliveryIn(Element pending) {
        return ConsumerGroup.decodeDelivery(StreamId.atEndOf(pending.key()), pending.value());
    }
}
