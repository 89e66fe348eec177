package org.bellwether.machine.keyspace;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Versioned;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.storage.CorruptStorageException;
import org.jspecify.annotations.Nullable;

/// The loaded scripts and functions in the tables: one string of bytes, cut into rows of equal size.
/// Most changes append, so they write one row, and each node reads only what is new. The [Catalog]
/// holds this record.
///
/// @param version    number of changes so far
/// @param replacedAt the version of the last change that did not append
public record ScriptPages(long version, long replacedAt, int length) {
    public static final int BYTES_MAX = Limits.REQUEST_BYTES_MAX / 2;
    static final ScriptPages NONE = new ScriptPages(0, 0, 0);

    private static final int PAGE_BYTES = 16 * 1024;

    /// Appends to the content, or replaces it.
    public static void edit(ChangedKeyspace keyspace, boolean appends, Bytes content) {
        var rows = keyspace.rows();
        var before = rows.catalog().scripts;
        int kept = appends ? before.length : 0;
        var after = new ScriptPages(before.version + 1,
                appends ? before.replacedAt : before.version + 1,
                Math.addExact(kept, content.length()));
        for (int number = kept / PAGE_BYTES; number < after.pages(); number++) {
            int start = number * PAGE_BYTES;
            int oldBytes = Math.max(0, kept - start);
            var page = new byte[after.pageBytes(number)];
            if (oldBytes > 0)
                System.arraycopy(before.page(number, rows::get).array(), 0, page, 0, oldBytes);
            System.arraycopy(content.array(), start + oldBytes - kept, page, oldBytes,
                    page.length - oldBytes);
            put(rows, number, Bytes.wrap(page));
        }
        for (int number = after.pages(); number < before.pages(); number++)
            rows.put(RowKeys.ofScriptPage(number), null);
        rows.editCatalog().scripts = after;
    }

    /// Returns the content of the rows.
    List<Bytes> read(ChangedRows rows) {
        return IntStream.range(0, pages()).mapToObj(number -> page(number, rows::get)).toList();
    }

    /// Stores what [#read] has returned.
    void write(List<Bytes> pages, ChangedRows rows) {
        for (int number = 0; number < pages.size(); number++)
            put(rows, number, pages.get(number));
        rows.editCatalog().scripts = this;
    }

    /// See [RedisStore#scriptsAfter].
    public @Nullable ScriptEdit after(long knownVersion, int knownLength, Keyspace keyspace) {
        if (knownVersion == version) return null;
        boolean appends = knownVersion >= replacedAt && knownVersion < version
                && knownLength <= length;
        int from = appends ? knownLength : 0;
        var content = ByteBuffer.allocate(length - from);
        for (int number = from / PAGE_BYTES; content.hasRemaining(); number++) {
            int skipped = Math.max(0, from - number * PAGE_BYTES);
            content.put(page(number, keyspace::row).array(), skipped, pageBytes(number) - skipped);
        }
        return new ScriptEdit(version, appends ? ScriptEdit.Kind.APPEND : ScriptEdit.Kind.REPLACE,
                Bytes.wrap(content.array()));
    }

    int pages() {
        return Math.ceilDiv(length, PAGE_BYTES);
    }

    private int pageBytes(int number) {
        return Math.min(PAGE_BYTES, length - number * PAGE_BYTES);
    }

    private Bytes page(int number, Function<Bytes, @Nullable Versioned> rows) {
        var row = rows.apply(RowKeys.ofScriptPage(number));
        if (row == null || row.value().length() != pageBytes(number))
            throw new CorruptStorageException("page " + number + " of the scripts is missing");
        return row.value();
    }

    private static void put(ChangedRows rows, int number, Bytes page) {
        rows.put(RowKeys.ofScriptPage(number), ChangedRows.ownRow(page, Versioned.NEVER));
    }
}
