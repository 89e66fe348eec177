package org.bellwether.redis.stream;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TreeCursor;
import org.bellwether.redis.stream.StreamKeys.Span;
import org.jspecify.annotations.Nullable;

/// A consumer group with its consumers and its pending entries: those that were delivered and are not acknowledged. Each
/// pending entry is two elements, one in the order of the group and one in that of its consumer.
final class ConsumerGroup {
    /// A consumer that finds nothing is noted again after this time, because that takes a write.
    private static final int SEEN_MILLIS = 50;
    /// Owns the entries that `XNACK` has given back. It is not among the consumers.
    static final Consumer RELEASED = new Consumer(Element.NONE, 0, 0, -1);
    /// How the name of its stand-in ends in Redis's older formats.
    static final Bytes RELEASED_NAME = Bytes.utf8(StreamSource.RELEASED);

    private final StoredStream stream;
    private final Tree tree;
    private final byte[] name;
    private final long number;
    private final byte[] pendingPrefix;
    private StreamId lastId = StreamId.MIN;
    private long entriesRead;

    /// @param seenMillis   when the consumer last asked for entries
    /// @param activeMillis when it last got one; -1 if never
    @SuppressWarnings("ArrayRecordComponent")
    record Consumer(byte[] name, long number, long seenMillis, long activeMillis) {}

    /// A pending entry.
    ///
    /// @param consumer the number of the consumer that has received it
    record Delivery(StreamId id, long consumer, long atMillis, long count) {
        /// `XNACK … FATAL` sets the highest count, which stays.
        long nextCount() {
            return count == Long.MAX_VALUE && consumer == RELEASED.number ? count : count + 1;
        }
    }

    ConsumerGroup(StoredStream stream, byte[] name, long number) {
        this.stream = stream;
        this.tree = stream.tree;
        this.name = name;
        this.number = number;
        this.pendingPrefix = StreamKeys.prefix(StreamKeys.GROUP_PENDING, number);
    }

    static ConsumerGroup decode(StoredStream stream, byte[] name, byte[] value) {
        var from = ByteBuffer.wrap(value);
        var group = new ConsumerGroup(stream, name, from.getLong());
        group.setPosition(StreamId.read(from), from.getLong());
        return group;
    }

    StoredStream stream() {
        return stream;
    }

    byte[] name() {
        return name;
    }

    /// Removes the group with everything that belongs to it, in logarithmic time.
    void destroy() {
        tree.remove(StreamKeys.group(name));
        for (byte kind = StreamKeys.CONSUMER; kind <= StreamKeys.CONSUMER_PENDING; kind++)
            remove(StreamKeys.withPrefix(tree, StreamKeys.prefix(kind, number)));
    }

    private void remove(Span span) {
        tree.removeRange(span.from(), span.to());
    }

    private void put(Element element) {
        tree.put(element.key(), element.value());
    }

    // The position in the stream. A change is stored by `save`.

    /// Returns the ID of the last delivered entry.
    StreamId lastId() {
        return lastId;
    }

    /// Returns the number of entries that were added up to [#lastId], or [StoredStream#UNKNOWN].
    long entriesRead() {
        return entriesRead;
    }

    void setPosition(StreamId id, long read) {
        lastId = id;
        entriesRead = read;
    }

    /// Like [#setPosition], for a count that a client has given.
    void moveTo(StreamId id, long read) {
        setPosition(id, stream.isReplayOfVersion4() ? read : Math.min(read, stream.entriesAdded()));
    }

    /// Moves on to the next entry.
    void advanceTo(StreamId id) {
        if (entriesRead != StoredStream.UNKNOWN && !skipsEntries(id)) {
            entriesRead++;
        } else if (stream.entriesAdded() != 0) {
            entriesRead = stream.addedThrough(id);
        }
        lastId = id;
    }

    private boolean skipsEntries(StreamId next) {
        return stream.isReplayOfVersion4()
                ? stream.hasGapFrom(next)
                : stream.firstEntryId().isAfter(lastId) || stream.hasGapFrom(lastId);
    }

    /// Returns the number of entries that are not delivered yet; null if it is unknown.
    @Nullable
    Long lag() {
        if (stream.entriesAdded() == 0) return 0L;
        if (!stream.isReplayOfVersion4()) {
            if (stream.length() == 0) return 0L;
            var first = stream.firstEntryId();
            if (first.isAfter(lastId) && first.isAfter(stream.maxDeletedId()))
                return stream.length();
        }
        long read = entriesRead != StoredStream.UNKNOWN && !stream.hasGapFrom(lastId)
                ? entriesRead
                : stream.addedThrough(lastId);
        return read == StoredStream.UNKNOWN ? null : Long.valueOf(stream.entriesAdded() - read);
    }

    void save() {
        put(element());
    }

    Element element() {
        var value = ByteBuffer.allocate(2 * Long.BYTES + StreamId.BYTES).putLong(number);
        return new Element(StreamKeys.group(name),
                lastId.write(value).putLong(entriesRead).array());
    }

    // Consumers.

    @Nullable
    Consumer consumer(byte[] consumerName) {
        var value = tree.get(consumerKey(consumerName));
        return value == null ? null : decodeConsumer(consumerName, value);
    }

    /// Returns the consumers in the order of their names.
    List<Consumer> consumers() {
        var consumers = new ArrayList<Consumer>();
        var span = consumerSpan();
        for (var cursor = tree.at(span.from()); cursor.position() < span.to(); cursor.next()) {
            var consumerName = StreamKeys.consumerName(cursor.key());
            stream.scope.work().hold(2, consumerName.length);
            consumers.add(decodeConsumer(consumerName, cursor.value()));
        }
        return consumers;
    }

    Span consumerSpan() {
        return StreamKeys.withPrefix(tree, StreamKeys.prefix(StreamKeys.CONSUMER, number));
    }

    byte[] nameOf(long consumer) {
        if (consumer == RELEASED.number) return RELEASED.name;
        var found = tree.get(nameKey(consumer));
        if (found == null) throw new IllegalStateException("a pending entry has no consumer");
        return found;
    }

    /// Notes that a consumer gets entries. Creates it if necessary, and announces that for the stream's key.
    Consumer touch(byte[] consumerName, Bytes key) {
        return store(consumerName, consumer(consumerName), stream.scope.nowMillis(), key);
    }

    /// Like [#touch], for a consumer that has asked and may get nothing.
    Consumer see(byte[] consumerName, Bytes key) {
        var known = consumer(consumerName);
        if (known != null && Math.abs(stream.scope.nowMillis() - known.seenMillis) < SEEN_MILLIS)
            return known;
        return store(consumerName, known, known == null ? -1 : known.activeMillis, key);
    }

    private Consumer store(byte[] consumerName, @Nullable Consumer known, long activeMillis,
            Bytes key) {
        var consumer = new Consumer(consumerName, known == null ? stream.newNumber() : known.number,
                stream.scope.nowMillis(), activeMillis);
        if (known == null || known.seenMillis != consumer.seenMillis
                || !stream.isReplayOfVersion4() && known.activeMillis != activeMillis)
            put(element(consumer));
        if (known == null) {
            put(nameElement(consumer));
            stream.scope.keys().announce(key, "xgroup-createconsumer");
        }
        return consumer;
    }

    /// Creates or changes a consumer with these times.
    Consumer restore(byte[] consumerName, long seenMillis, long activeMillis) {
        var known = consumer(consumerName);
        var consumer = new Consumer(consumerName, known == null ? stream.newNumber() : known.number,
                seenMillis, activeMillis);
        put(element(consumer));
        put(nameElement(consumer));
        return consumer;
    }

    /// Removes a consumer, and returns the number of its pending entries, which go with it.
    long delete(Consumer consumer) {
        var own = pendingOf(consumer);
        var runs = runsInGroup(own);
        // From the last position to the first, so the others stay valid.
        remove(own);
        for (var run : runs.reversed())
            remove(run);
        tree.remove(nameKey(consumer.number));
        tree.remove(consumerKey(consumer.name));
        return own.size();
    }

    /// Finds a consumer's pending entries among those of the group. Neighbours form one span, which is removed at once.
    private List<Span> runsInGroup(Span own) {
        var runs = new ArrayList<Span>();
        var cursor = tree.at(own.from());
        while (cursor.position() < own.to()) {
            long from = tree.rank(StreamKeys.join(pendingPrefix, StreamId.atEndOf(cursor.key())));
            var inGroup = tree.at(from);
            do {
                cursor.next();
                inGroup.next();
            } while (cursor.position() < own.to()
                    && StreamId.atEndOf(cursor.key()).equals(StreamId.atEndOf(inGroup.key())));
            stream.scope.work().hold(1, 0);
            runs.add(new Span(from, inGroup.position()));
        }
        return runs;
    }

    Element element(Consumer consumer) {
        boolean hasOwnTime = !stream.isReplayOfVersion4()
                && consumer.activeMillis != consumer.seenMillis;
        var value = ByteBuffer.allocate((hasOwnTime ? 3 : 2) * Long.BYTES).putLong(consumer.number)
                .putLong(consumer.seenMillis);
        if (hasOwnTime) value.putLong(consumer.activeMillis);
        return new Element(consumerKey(consumer.name), value.array());
    }

    Element nameElement(Consumer consumer) {
        return new Element(nameKey(consumer.number), consumer.name);
    }

    private static Consumer decodeConsumer(byte[] consumerName, byte[] value) {
        var from = ByteBuffer.wrap(value);
        long number = from.getLong();
        long seenMillis = from.getLong();
        return new Consumer(consumerName, number, seenMillis,
                from.hasRemaining() ? from.getLong() : seenMillis);
    }

    private byte[] consumerKey(byte[] consumerName) {
        stream.scope.work().addBytes(consumerName.length);
        return StreamKeys.join(StreamKeys.prefix(StreamKeys.CONSUMER, number), consumerName);
    }

    private byte[] nameKey(long consumer) {
        return StreamKeys.join(StreamKeys.prefix(StreamKeys.CONSUMER_NAME, number), consumer);
    }

    // Pending entries.

    /// Finds the pending entries of a consumer, or of the whole group for null.
    Span pendingOf(@Nullable Consumer consumer) {
        return pendingOf(consumer, StreamId.MIN, StreamId.MAX);
    }

    Span pendingOf(@Nullable Consumer consumer, StreamId first, StreamId last) {
        var prefix = consumer == null ? pendingPrefix : ownPrefix(consumer.number);
        return StreamKeys.between(tree, prefix, first, last);
    }

    /// Reads a pending entry at a position that [#pendingOf] has found.
    Delivery deliveryAt(TreeCursor cursor) {
        var key = cursor.key();
        var id = StreamId.atEndOf(key);
        var delivery = key[0] == StreamKeys.GROUP_PENDING
                ? decodeDelivery(id, cursor.value())
                : delivery(id);
        if (delivery == null) throw new IllegalStateException("the group lacks a pending entry");
        return delivery;
    }

    /// Returns the first pending entry of a consumer or the group that has at least this ID, or null.
    @Nullable
    Delivery firstDelivery(@Nullable Consumer consumer, @Nullable StreamId from) {
        if (from == null) return null;
        var span = pendingOf(consumer, from, StreamId.MAX);
        return span.size() == 0 ? null : deliveryAt(tree.at(span.from()));
    }

    /// Returns null if the entry is not pending.
    @Nullable
    Delivery delivery(StreamId id) {
        var value = tree.get(StreamKeys.join(pendingPrefix, id));
        return value == null ? null : decodeDelivery(id, value);
    }

    /// Makes an entry pending, and takes it from its previous consumer.
    void deliver(Delivery delivery) {
        var element = element(delivery);
        var previous = tree.put(element.key(), element.value());
        if (previous != null) {
            long owner = decodeDelivery(delivery.id, previous).consumer;
            if (owner == delivery.consumer) return;
            tree.remove(StreamKeys.join(ownPrefix(owner), delivery.id));
        }
        put(ownElement(delivery));
    }

    /// @return whether the entry was pending
    boolean acknowledge(StreamId id) {
        var value = tree.remove(StreamKeys.join(pendingPrefix, id));
        if (value == null) return false;
        tree.remove(StreamKeys.join(ownPrefix(decodeDelivery(id, value).consumer), id));
        return true;
    }

    Element element(Delivery delivery) {
        return new Element(StreamKeys.join(pendingPrefix, delivery.id),
                ByteBuffer.allocate(3 * Long.BYTES).putLong(delivery.consumer)
                        .putLong(delivery.atMillis).putLong(delivery.count).array());
    }

    Element ownElement(Delivery delivery) {
        return new Element(StreamKeys.join(ownPrefix(delivery.consumer), delivery.id),
                Element.NONE);
    }

    static Delivery decodeDelivery(StreamId id, byte[] value) {
        var from = ByteBuffer.wrap(value);
        return new Delivery(id, from.getLong(), from.getLong(), from.getLong());
    }

    private byte[] ownPrefix(long consumer) {
        return StreamKeys.join(StreamKeys.prefix(StreamKeys.CONSUMER_PENDING, number), consumer);
    }
}
