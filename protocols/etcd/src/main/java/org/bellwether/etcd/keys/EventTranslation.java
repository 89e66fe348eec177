package org.bellwether.etcd.keys;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Item;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.api.WatchEvent;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// Translates consecutive changes of the history into etcd's events.
final class EventTranslation {
    private final Options options;
    /// The keys that this revision has changed so far, as they were before it; only with `prev_kv`.
    private final Map<Bytes, @Nullable Item> originals = new HashMap<>();
    private Revision revision = Revision.NONE;
    private long heldBytes;

    /// The options of a watch that select and format its events.
    record Options(boolean puts, boolean deletes, boolean previous, boolean fragments) {
        static Options of(WatchCreateRequest request) {
            var filters = request.getFiltersList();
            return new Options(!filters.contains(WatchCreateRequest.Filter.NOPUT),
                    !filters.contains(WatchCreateRequest.Filter.NODELETE), request.getPrevKv(),
                    request.getFragment());
        }
    }

    EventTranslation(Options options) {
        this.options = options;
    }

    static long bytesOf(List<KeyValueEvent> events) {
        return events.stream().mapToLong(KeyValueEvent::getSerializedSize).sum();
    }

    long heldBytes() {
        return heldBytes;
    }

    /// Returns the events of the changes up to a revision. Their values are not copied.
    ///
    /// @throws RpcError if a value is too long
    List<KeyValueEvent> eventsOf(List<WatchEvent> changes, Revision last) {
        var events = new ArrayList<KeyValueEvent>(changes.size());
        for (var change : changes) {
            var event = change.revision().compareTo(last) <= 0 ? eventOf(change) : null;
            if (event != null) events.add(event);
        }
        return events;
    }

    /// A collection counts as absent.
    private @Nullable KeyValueEvent eventOf(WatchEvent change) {
        var before = change.before();
        var now = change.after();
        boolean existed = before != null && before.isString();
        var previous = options.previous ? beforeItsRevision(change) : null;
        var event = KeyValueEvent.newBuilder();
        if (now != null && now.isString()) {
            if (!options.puts) return null;
            event.setKv(EtcdTerms.keyValueOf(now, true));
        } else {
            if (!existed || !options.deletes) return null;
            event.setType(KeyValueEvent.Kind.DELETE)
                    .setKv(KeyValue.newBuilder().setKey(EtcdTerms.stringOf(change.key()))
                            .setModRevision(EtcdTerms.numberOf(change.revision())));
        }
        // A key that is created has none, even if the same revision has deleted it.
        boolean creates = event.getKv().getCreateRevision() == event.getKv().getModRevision();
        if (previous != null && previous.hasValue() && !creates)
            event.setPrevKv(EtcdTerms.keyValueOf(previous, true));
        return event.build();
    }

    /// One revision can change a key twice. Each event then has the key as it was before both.
    private @Nullable Item beforeItsRevision(WatchEvent change) {
        if (!change.revision().equals(revision)) {
            revision = change.revision();
            originals.clear();
            heldBytes = 0;
        }
        if (originals.containsKey(change.key())) return originals.get(change.key());
        var before = change.before();
        originals.put(change.key(), before);
        heldBytes += Limits.ITEM_OVERHEAD_BYTES
                + (before == null ? change.key().length() : before.size());
        return before;
    }
}
