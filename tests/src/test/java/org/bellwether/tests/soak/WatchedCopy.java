package org.bellwether.tests.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.etcd.rpc.JsonMessages;

/// The keys of a prefix, as one list and the events after it describe them.
final class WatchedCopy {
    private final Map<ByteString, KeyValue> keys = new HashMap<>();
    private final Queue<KeyValueEvent> unapplied = new ArrayDeque<>();
    private long revision;

    WatchedCopy(RangeResponse list) {
        list.getKvsList().forEach(key -> keys.put(key.getKey(), key));
        revision = list.getHeader().getRevision();
    }

    /// Returns the revision up to which all events have arrived.
    long revision() {
        return revision;
    }

    void add(WatchResponse response) {
        assertFalse(response.getCanceled(),
                () -> "the watch was cancelled: " + JsonMessages.print(response));
        long before = revision;
        for (var event : response.getEventsList()) {
            long at = event.getKv().getModRevision();
            assertTrue(at > before && at >= revision,
                    "an event is out of order: " + at + " after " + revision);
            revision = at;
            unapplied.add(event);
        }
    }

    /// @param list not newer than [#revision], and not older than the one before
    void check(RangeResponse list) {
        long at = list.getHeader().getRevision();
        while (!unapplied.isEmpty() && unapplied.element().getKv().getModRevision() <= at) {
            var event = unapplied.remove();
            if (event.getType() == KeyValueEvent.Kind.DELETE)
                keys.remove(event.getKv().getKey());
            else
                keys.put(event.getKv().getKey(), event.getKv());
        }
        var listed = Set.copyOf(list.getKvsList());
        var different = Stream.concat(listed.stream(), keys.values().stream())
                .filter(key -> !listed.contains(key)
                        || !Objects.equals(key, keys.get(key.getKey())))
                .map(key -> key.getKey().toStringUtf8() + "@" + key.getModRevision()).limit(5)
                .toList();
        assertEquals(List.of(), different,
                "the copy of %d keys differs from the list of %d at revision %d"
                        .formatted(keys.size(), listed.size(), at));
        assertEquals(keys.size(), list.getCount(), "the count");
    }
}
