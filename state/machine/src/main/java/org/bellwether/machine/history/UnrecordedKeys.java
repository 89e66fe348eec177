package org.bellwether.machine.history;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Revision;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;

/// Prefixes of all keys that have changed after a revision without a record in a history. All other
/// keys can be read at old revisions and watched from them, even if no request has named them yet.
///
/// For each first byte there is one prefix, which only gets shorter. So the writes of a queue or a
/// cache soon stop changing it.
///
/// @param prefixes by their first byte
public record UnrecordedKeys(Revision since, SortedMap<Byte, Bytes> prefixes) {
    static UnrecordedKeys noneSince(Revision revision) {
        return new UnrecordedKeys(revision, Collections.emptySortedMap());
    }

    public static UnrecordedKeys read(FieldReader in) {
        var keys = new UnrecordedKeys(in.revision(), new TreeMap<>());
        for (var prefix : in.list(Integer.BYTES, "prefixes", in::bytes))
            keys.prefixes.put(prefix.array()[0], prefix);
        return keys;
    }

    public void write(FieldWriter out) {
        out.i64(since.number()).i32(prefixes.size());
        prefixes.values().forEach(out::bytes);
    }

    /// @param key not empty
    public boolean include(Bytes key) {
        var prefix = prefixes.get(key.array()[0]);
        return prefix != null && key.startsWith(prefix);
    }

    public UnrecordedKeys with(Bytes key) {
        var wider = new TreeMap<>(prefixes);
        wider.merge(key.array()[0], KeySelector.segmentOf(key),
                (one, other) -> KeySelector.head(one, KeySelector.sharedBytes(one, other)));
        return new UnrecordedKeys(since, wider);
    }

    public boolean overlap(KeyRange range) {
        for (var prefix : prefixes.values())
            if (range.contains(prefix) || range.from().startsWith(prefix)) return true;
        return false;
    }
}
