package org.bellwether.redis.dump;

import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.stream.StreamContent;
import org.bellwether.redis.stream.StreamId;
import org.bellwether.redis.zset.ScoredMember;

/// One part of a value, as a [ValueReader] finds it. The parts of a stream come in the order of this
/// list, and those from [GroupStart] to [Owned] again for each group.
@SuppressWarnings("ArrayRecordComponent")
public sealed interface ValuePart {
    record WholeString(byte[] bytes) implements ValuePart {}

    record ListItem(byte[] bytes) implements ValuePart {}

    record SetItem(byte[] bytes) implements ValuePart {}

    record SortedItem(ScoredMember member) implements ValuePart {}

    record HashItem(HashField field) implements ValuePart {}

    record StreamItem(StreamContent.Entry entry) implements ValuePart {}

    record StreamEnd(StreamId lastId, StreamId maxDeletedId,
            long entriesAdded) implements ValuePart {}

    /// @param entriesRead -1 if it is unknown
    record GroupStart(byte[] name, StreamId lastId, long entriesRead) implements ValuePart {}

    /// A pending entry of the group. It has no consumer unless an [Owned] follows.
    record Delivered(StreamContent.Pending pending) implements ValuePart {}

    /// @param activeMillis -1 if the consumer has never got an entry
    record ConsumerStart(byte[] name, long seenMillis, long activeMillis) implements ValuePart {}

    record Owned(StreamId id) implements ValuePart {}

    /// The values of `IDMP-DURATION` and `IDMP-MAXSIZE`.
    record MessageSettings(long seconds, long sizeMax) implements ValuePart {}

    record KnownMessage(StreamContent.Message message) implements ValuePart {}
}
