package org.bellwether.machine.keyspace;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// The catalog's record of the history: whose changes are kept, and which [HistoryPage]s exist.
///
/// @param firstMillis when the first page was written, as [Stamp#elapsedMillis]; for the last pages of a quiet time, when that ended
/// @param goneThrough changes of this revision or of older ones may be missing
public record HistoryExtent(List<Kept> kept, long firstPage, long nextPage, long bytes,
        long firstMillis, Revision goneThrough) {
    static final HistoryExtent NONE = new HistoryExtent(List.of(), 0, 0, 0, 0, Revision.NONE);
    /// As `firstMillis`: only the pages of the last entry are left, which stay until another one follows.
    static final long AGELESS = Long.MAX_VALUE;

    /// Each write of a key looks at all prefixes. One more request begins the history of all keys.
    private static final int PREFIXES_MAX = 32;
    private static final int PREFIX_BYTES_MAX = 64;

    /// The changes of the keys with a prefix are kept after a revision.
    public record Kept(Bytes prefix, Revision since) {}

    static HistoryExtent read(FieldReader in) {
        return new HistoryExtent(
                in.list(Long.BYTES, "prefixes", () -> new Kept(in.bytes(), in.revision())),
                in.i64(), in.i64(), in.i64(), in.i64(), in.revision());
    }

    void write(FieldWriter out) {
        out.i32(kept.size());
        for (var each : kept)
            out.bytes(each.prefix).i64(each.since.number());
        out.i64(firstPage).i64(nextPage).i64(bytes).i64(firstMillis).i64(goneThrough.number());
    }

    boolean keeps(Bytes key) {
        for (int i = 0; i < kept.size(); i++)
            if (key.startsWith(kept.get(i).prefix)) return true;
        return false;
    }

    /// Returns the revision after which all changes of a range are here; null if they are not kept.
    public @Nullable Revision completeAfter(KeyRange range) {
        var prefix = range.prefix();
        // The oldest comes first.
        for (var each : kept) {
            if (prefix.startsWith(each.prefix))
                return each.since.compareTo(goneThrough) > 0 ? each.since : goneThrough;
        }
        return null;
    }

    /// Returns the prefix whose history begins for a range; null if the settings allow none. It ends
    /// with the first `/` or `:`, so the requests for the keys of one application share it.
    public @Nullable Bytes prefixFor(KeyRange range, Settings settings) {
        if (settings.get(Setting.HISTORY).equals("off")) return null;
        var wanted = range.prefix();
        var allowed = allowedBy(settings).stream().filter(wanted::startsWith).findFirst()
                .orElse(null);
        if (allowed == null || !allowed.isEmpty() || kept.size() >= PREFIXES_MAX) return allowed;
        int length = Math.min(wanted.length(), PREFIX_BYTES_MAX);
        for (int i = 1; i < length; i++)
            if (wanted.array()[i] == '/' || wanted.array()[i] == ':') length = i + 1;
        return Bytes.wrap(Arrays.copyOf(wanted.array(), length));
    }

    /// Returns the refusal for a range that has no [#prefixFor].
    public static Refusal forbiddenBy(Settings settings) {
        return new Refusal.Conflict(
                "the cluster keeps no history of these keys, because of its setting "
                        + (settings.get(Setting.HISTORY).equals("off")
                                ? Setting.HISTORY
                                : Setting.HISTORY_PREFIXES).word());
    }

    private static List<Bytes> allowedBy(Settings settings) {
        var prefixes = settings.list(Setting.HISTORY_PREFIXES);
        return prefixes.isEmpty()
                ? List.of(Bytes.EMPTY)
                : prefixes.stream().map(Bytes::utf8).toList();
    }

    HistoryExtent keeping(Bytes prefix, Revision now) {
        if (keeps(prefix)) return this;
        return withKept(Stream.concat(kept.stream(), Stream.of(new Kept(prefix, now))).toList());
    }

    /// Returns the extent under other settings. A prefix that is too wide for them narrows.
    HistoryExtent under(Settings settings, Revision now) {
        var mode = settings.get(Setting.HISTORY);
        if (mode.equals("off")) return kept.isEmpty() ? this : withKept(List.of()).losing(now);
        var allowed = allowedBy(settings);
        var narrowed = new LinkedHashMap<Bytes, Kept>();
        for (var each : kept) {
            for (var prefix : allowed) {
                var longer = each.prefix.startsWith(prefix) ? each.prefix : prefix;
                if (longer.startsWith(each.prefix))
                    narrowed.putIfAbsent(longer, new Kept(longer, each.since));
            }
        }
        var extent = withKept(List.copyOf(narrowed.values()));
        if (mode.equals("on")) {
            for (var prefix : allowed)
                extent = extent.keeping(prefix, now);
        }
        return extent;
    }

    private HistoryExtent withKept(List<Kept> others) {
        return new HistoryExtent(others, firstPage, nextPage, bytes, firstMillis, goneThrough);
    }

    /// Returns the extent after changes up to a revision were not recorded.
    HistoryExtent losing(Revision through) {
        return new HistoryExtent(kept, firstPage, nextPage, bytes, 0, through);
    }

    HistoryExtent withPage(long pageBytes, Stamp now) {
        return new HistoryExtent(kept, firstPage, nextPage + 1, bytes + pageBytes,
                firstPage == nextPage || firstMillis == AGELESS ? now.elapsedMillis() : firstMillis,
                goneThrough);
    }

    HistoryExtent withoutFirstPage(long pageBytes, Revision itsLast) {
        return new HistoryExtent(kept, firstPage + 1, nextPage, bytes - pageBytes, firstMillis,
                itsLast.compareTo(goneThrough) > 0 ? itsLast : goneThrough);
    }

    HistoryExtent withFirstMillis(long millis) {
        return new HistoryExtent(kept, firstPage, nextPage, bytes, millis, goneThrough);
    }

    /// Whether the first page may have to go.
    public boolean isTrimDue(Stamp now, Settings settings) {
        return firstPage < nextPage && (bytes > settings.number(Setting.HISTORY_SIZE)
                || now.elapsedMillis() - firstMillis >= 1_000
                        * settings.number(Setting.HISTORY_SECONDS));
    }

    /// Returns the extent after all rows were deleted. The numbers of pages are not used again.
    HistoryExtent cleared() {
        return new HistoryExtent(kept, nextPage, nextPage, 0, 0, goneThrough);
    }
}
