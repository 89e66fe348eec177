package org.bellwether.archive.importing.copy;

import org.bellwether.store.ImportedRange;

/// Describes how far a copy is, with its rate and the time that is left.
public final class CopyProgress {
    private long startedNanos = System.nanoTime();

    /// Leaves the time so far out of the rate.
    public void restart() {
        startedNanos = System.nanoTime();
    }

    /// @param share of the work that is done, from 0 to 1
    public String describe(String what, long keys, double share) {
        double seconds = Math.max(0.001, (System.nanoTime() - startedNanos) / 1e9);
        var text = "%s: %.0f %%, %,d keys, %,.0f keys/s".formatted(what, 100 * Math.min(1, share),
                keys,
                keys / seconds);
        return share <= 0 || share >= 1
                ? text
                : text + ", %.0f s left".formatted(Math.ceil(seconds / share - seconds));
    }

    /// Says what the import of a range has done.
    ///
    /// @param keys all that the source has for the range
    public String summaryOf(ImportedRange range, long keys, long expiredKeys) {
        return (range.addsMissing()
                ? "added those of %,d keys that were missing in %s, in %.1f s"
                : "imported %,d keys into %s in %.1f s")
                .formatted(keys - expiredKeys, range.target(), seconds())
                + (expiredKeys == 0 ? "" : "; %,d more have expired".formatted(expiredKeys));
    }

    public double seconds() {
        return (System.nanoTime() - startedNanos) / 1e9;
    }
}
