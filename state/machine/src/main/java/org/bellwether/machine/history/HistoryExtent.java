package org.bellwether.machine.history;

import org.bellwether.api.Revision;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.storage.Stamp;

/// Says which `HistoryPage`s one history has.
///
/// @param firstMillis   when the first page was written, or earlier, as [Stamp#elapsedMillis]; for
///                      the last pages of a quiet time, when that ended
/// @param goneThrough   changes of this revision or of older ones may be missing
/// @param firstRevision that of the first page's last change, or an older one
/// @param lastRevision  that of the newest recorded change; unknown for [Histories#SINGLE]
/// @param watchedMillis when a watch last renewed the history
public record HistoryExtent(long firstPage, long nextPage, long bytes, long firstMillis,
        Revision goneThrough, Revision firstRevision, Revision lastRevision, long watchedMillis) {
    static final HistoryExtent NONE = new HistoryExtent(0, 0, 0, 0, Revision.NONE, Revision.NONE,
            Revision.NONE, 0);
    /// As `firstMillis`: only the pages of the last entry are left, which stay until another one follows.
    public static final long AGELESS = Long.MAX_VALUE;

    /// Reads the fields that version 5 has.
    public static HistoryExtent read(FieldReader in) {
        return new HistoryExtent(in.i64(), in.i64(), in.i64(), in.i64(), in.revision(),
                Revision.NONE, Revision.NONE, 0);
    }

    public FieldWriter write(FieldWriter out) {
        return out.i64(firstPage).i64(nextPage).i64(bytes).i64(firstMillis)
                .i64(goneThrough.number());
    }

    public boolean hasPages() {
        return firstPage < nextPage;
    }

    /// Returns the extent after changes up to a revision were not recorded.
    public HistoryExtent losing(Revision through) {
        return new HistoryExtent(firstPage, nextPage, bytes, 0, through, Revision.NONE,
                lastRevision, watchedMillis);
    }

    public HistoryExtent withPage(long pageBytes, Stamp now) {
        return new HistoryExtent(firstPage, nextPage + 1, bytes + pageBytes,
                !hasPages() || firstMillis == AGELESS ? now.elapsedMillis() : firstMillis,
                goneThrough, firstRevision, lastRevision, watchedMillis);
    }

    public HistoryExtent withoutFirstPage(long pageBytes, Revision itsLast) {
        return new HistoryExtent(firstPage + 1, nextPage, bytes - pageBytes, firstMillis,
                itsLast.compareTo(goneThrough) > 0 ? itsLast : goneThrough, firstRevision,
                lastRevision, watchedMillis);
    }

    public HistoryExtent withFirstMillis(long millis) {
        return new HistoryExtent(firstPage, nextPage, bytes, millis, goneThrough, firstRevision,
                lastRevision, watchedMillis);
    }

    public HistoryExtent withFirstRevision(Revision revision) {
        return new HistoryExtent(firstPage, nextPage, bytes, firstMillis, goneThrough, revision,
                lastRevision, watchedMillis);
    }

    public HistoryExtent withLastRevision(Revision revision) {
        return new HistoryExtent(firstPage, nextPage, bytes, firstMillis, goneThrough,
                firstRevision, revision, watchedMillis);
    }

    public HistoryExtent withWatchedMillis(long millis) {
        return new HistoryExtent(firstPage, nextPage, bytes, firstMillis, goneThrough,
                firstRevision, lastRevision, millis);
    }

    /// Returns the extent after all rows were deleted. The numbers of pages are not used again.
    public HistoryExtent cleared() {
        return new HistoryExtent(nextPage, nextPage, 0, 0, goneThrough, Revision.NONE, lastRevision,
                watchedMillis);
    }
}
