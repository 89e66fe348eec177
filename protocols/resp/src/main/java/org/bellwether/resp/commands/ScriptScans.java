package org.bellwether.resp.commands;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.commands.ScanCommands.ScanOptions;
import org.bellwether.resp.listing.ReadableKeys;
import org.bellwether.resp.session.Cursors;
import org.bellwether.resp.session.ScriptContext;
import org.jspecify.annotations.Nullable;

/// `SCAN` and `KEYS` inside a script or a transaction. Unlike [ScanCommands], they read
/// all their pages at once, and see its own writes. A user gets the keys that it may read.
final class ScriptScans {
    /// Memory of a key in a reply without its bytes.
    private static final int KEY_BYTES = 48;
    /// Bytes of a key that one step compares with a simple pattern, or hashes.
    private static final int BYTES_PER_STEP = 8;

    private final ScriptContext script;
    private final ScanOptions options;
    private final List<Bytes> found = new ArrayList<>();
    private long foundBytes;

    private ScriptScans(ScriptContext script, ScanOptions options) {
        this.script = script;
        this.options = options;
    }

    static void keys(ScriptContext script, Arguments arguments, ReplyWriter out) {
        var pattern = ScanCommands.compile(arguments.raw(1));
        var listing = new ScriptScans(script, new ScanOptions(0, Long.MAX_VALUE, pattern, null));
        listing.collect(null);
        ReplyFormats.writeKeys(listing.found, out);
    }

    static void scan(ScriptContext script, Arguments arguments, ReplyWriter out) {
        var listing = new ScriptScans(script, ScanCommands.scanOptions(arguments));
        var last = listing.collect(listing.keyOfCursor());
        long cursor = last == null ? 0 : script.cursors().add(script.database(), last);
        out.array(2);
        out.bulkString(cursor);
        ReplyFormats.writeKeys(listing.found, out);
    }

    /// Looks at as many keys as the options say, and keeps those that match.
    ///
    /// @return the last key that it has looked at; null if no key follows
    private @Nullable Bytes collect(@Nullable Bytes start) {
        var after = start;
        for (long left = options.count(); left > 0; left -= Limits.SCAN_KEYS_MAX) {
            int count = (int) Math.min(left, Limits.SCAN_KEYS_MAX);
            var page = nextPage(after, count);
            for (var key : options.matching(page)) {
                foundBytes += KEY_BYTES + key.length();
                found.add(key);
            }
            script.requireRoom(foundBytes);
            if (page.keys().size() < count) return null;
            after = page.keys().getLast();
        }
        return after;
    }

    /// A cursor that a client or another leader has made is searched among the keys.
    ///
    /// @return null to begin with the first key, which misses none if the cursor's key is gone
    private @Nullable Bytes keyOfCursor() {
        long cursor = options.cursor();
        if (cursor == 0) return null;
        var known = ScanCommands.ifReadable(script.access(),
                script.cursors().key(script.database(), cursor));
        if (known != null) return known;
        Bytes after = null;
        while (true) {
            var keys = nextPage(after, Limits.SCAN_KEYS_MAX).keys();
            for (var key : keys)
                if (Cursors.of(key.array()) == cursor) return key;
            if (keys.size() < Limits.SCAN_KEYS_MAX) return null;
            after = keys.getLast();
        }
    }

    private Result.TypedPage nextPage(@Nullable Bytes after, int count) {
        var pattern = options.pattern();
        var page = ReadableKeys.pageOf(script, new Read.Scan(pattern.prefix(), after, count));
        for (var key : page.keys())
            script.charge(pattern.steps() * (1L + key.length() / BYTES_PER_STEP));
        return page;
    }
}
