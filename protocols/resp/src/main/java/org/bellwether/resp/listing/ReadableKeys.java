package org.bellwether.resp.listing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.Permission;
import org.bellwether.resp.session.ScriptContext;
import org.jspecify.annotations.Nullable;

/// Collects one page of a scan for a user that may read only some keys. The caller reads the pages
/// that [#nextScan] names, and [adds][#add] them.
public final class ReadableKeys {
    private final Access access;
    private final int count;
    private final Deque<Bytes> prefixes;
    private final List<Bytes> keys = new ArrayList<>();
    private final List<String> types = new ArrayList<>();
    private @Nullable Bytes after;
    private int askedCount;

    ReadableKeys(Access access, Read.Scan scan) {
        var first = scan.after();
        this.access = access;
        this.count = scan.count();
        this.after = first;
        this.prefixes = access.readablePrefixes(scan.prefix()).stream()
                .filter(each -> first == null || each.compareTo(first) > 0
                        || first.startsWith(each))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    /// Returns the same as a [ReadablePage], inside a script.
    public static Result.TypedPage pageOf(ScriptContext script, Read.Scan scan) {
        var readable = new ReadableKeys(script.access(), scan);
        for (var next = readable.nextScan(); next != null; next = readable.nextScan())
            readable.add(script.scan(next));
        return readable.page();
    }

    /// Returns null when the page is complete.
    Read.@Nullable Scan nextScan() {
        if (keys.size() == count || prefixes.isEmpty()) return null;
        var prefix = prefixes.getFirst();
        askedCount = access.allowsAll(Permission.READ, prefix)
                ? count - keys.size()
                : Limits.SCAN_KEYS_MAX;
        return new Read.Scan(prefix, after, askedCount);
    }

    void add(Result.TypedPage page) {
        for (int i = 0; i < page.keys().size() && keys.size() < count; i++) {
            var key = page.keys().get(i);
            after = key;
            if (!access.allows(Permission.READ, key)) continue;
            keys.add(key);
            types.add(page.types().get(i));
        }
        if (page.keys().size() < askedCount) prefixes.removeFirst();
    }

    Result.TypedPage page() {
        return new Result.TypedPage(keys, types);
    }
}
