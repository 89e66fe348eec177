package org.bellwether.redis.dump;

import static org.bellwether.redis.rdb.RdbFormatException.require;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.RefusalException;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.hash.HashField;
import org.bellwether.redis.hash.StoredHash;
import org.bellwether.redis.list.ListElements;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.set.StoredSet;
import org.bellwether.redis.stream.StreamContent;
import org.bellwether.redis.toolkit.Words;
import org.bellwether.redis.zset.ScoredMember;
import org.bellwether.redis.zset.StoredSortedSet;
import org.jspecify.annotations.Nullable;

/// Gives one key the value in a payload. It always checks all of the payload, as Redis does with
/// `sanitize-dump-payload yes`.
final class ValueRestorer {
    /// The objects of a stream's entry, with those of its element in the tree.
    private static final int ENTRY_OBJECTS = 7;

    private final Invocation call;
    private final Bytes key;
    private final List<byte[]> items = new ArrayList<>();
    private final List<byte[]> members = new ArrayList<>();
    private final List<ScoredMember> scored = new ArrayList<>();
    private final List<HashField> fields = new ArrayList<>();
    private final List<StreamContent.Entry> entries = new ArrayList<>();
    private final List<StreamContent.Group> groups = new ArrayList<>();
    private final List<StreamContent.Message> messages = new ArrayList<>();
    private ValuePart.@Nullable StreamEnd streamEnd;
    private ValuePart.@Nullable MessageSettings messageSettings;
    private boolean isString;

    ValueRestorer(Invocation call, Bytes key) {
        this.call = call;
        this.key = key;
    }

    /// @param version in the payload's footer
    /// @throws RdbFormatException if the payload is corrupt
    void restore(PayloadInput in, int version) {
        var type = DumpType.of(in.fields.readByte(), version);
        require(!type.isOfReleaseCandidate());
        require(!call.isReplayOfVersion4() || type.code < DumpType.STREAM_4.code);
        new ValueReader(in, this::add).read(type);
        if (streamEnd != null) {
            storeStream(streamEnd);
        } else if (!items.isEmpty()) {
            ListElements.store(call, key, items);
        } else if (!members.isEmpty()) {
            require(StoredSet.store(call, key, members));
        } else if (!scored.isEmpty()) {
            require(StoredSortedSet.replace(call, key, scored));
        } else {
            require(isString || !fields.isEmpty() && StoredHash.store(call, key, fields));
        }
    }

    private void add(ValuePart part) {
        switch (part) {
            case ValuePart.WholeString(var bytes) -> {
                StringValue.replace(call, key, bytes);
                isString = true;
            }
            case ValuePart.ListItem(var bytes) -> items.add(bytes);
            case ValuePart.SetItem(var bytes) -> members.add(bytes);
            case ValuePart.SortedItem(var member) -> scored.add(member);
            case ValuePart.HashItem(var field) -> fields.add(field);
            case ValuePart.StreamItem(var entry) -> {
                checkSize(entry.fields());
                entries.add(entry);
            }
            case ValuePart.StreamEnd end -> streamEnd = end;
            case ValuePart.GroupStart(var name, var lastId, long entriesRead) -> groups.add(
                    new StreamContent.Group(name, lastId, entriesRead, new ArrayList<>(),
                            new TreeMap<>()));
            case ValuePart.Delivered(var pending) ->
                require(groups.getLast().released().put(pending.id(), pending) == null);
            case ValuePart.ConsumerStart(var name, long seen, long active) -> groups.getLast()
                    .consumers()
                    .add(new StreamContent.Consumer(name, seen, active, new ArrayList<>()));
            case ValuePart.Owned(var id) -> {
                var pending = groups.getLast().released().remove(id);
                if (pending == null) throw new RdbFormatException();
                groups.getLast().consumers().getLast().pending().add(pending);
            }
            case ValuePart.MessageSettings settings -> messageSettings = settings;
            case ValuePart.KnownMessage(var message) -> messages.add(message);
        }
    }

    /// An entry is at most as large as `XADD` can make it. Entries share the names of their fields
    /// in a payload, so they may take far more memory than it.
    private void checkSize(List<byte[]> entry) {
        long bytes = Words.bytesOf(entry);
        int bytesMax = call.isReplayOfVersion4()
                ? call.limits().batchBytesMax()
                : Limits.REQUEST_BYTES_MAX;
        if (bytes > bytesMax)
            throw new RefusalException(new Refusal.OverLimit("entry", bytes, bytesMax, "bytes"));
        call.work().hold(ENTRY_OBJECTS, bytes + (long) Long.BYTES * entry.size());
    }

    private void storeStream(ValuePart.StreamEnd end) {
        var stream = call.keys().replace(key, ValueType.STREAM);
        new StreamContent(entries, end.lastId(), end.maxDeletedId(), end.entriesAdded(), groups)
                .storeIn(call, stream);
        if (messageSettings != null) {
            StreamContent.storeMessages(call, stream, messageSettings.seconds(),
                    messageSettings.sizeMax(), messages);
        }
    }
}
