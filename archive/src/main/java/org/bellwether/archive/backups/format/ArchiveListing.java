package org.bellwether.archive.backups.format;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The objects of one cluster, and the moments that they can restore. Their names tell all that.
public final class ArchiveListing {
    private final List<FullBackup> checked;
    private final List<FullBackup> unchecked;
    private final List<LogPart> parts;

    /// A time of which every moment can be restored, in milliseconds since 1970.
    public record Span(long fromMillis, long untilMillis) {
        @Override
        public String toString() {
            return Instant.ofEpochMilli(fromMillis)
                    + (untilMillis > fromMillis ? " to " + Instant.ofEpochMilli(untilMillis) : "");
        }
    }

    /// A backup, and the log after it without a gap.
    public record Chain(FullBackup base, List<LogPart> log) {
        public long lastIndex() {
            return log.isEmpty() ? base.index() : log.getLast().last();
        }

        public long untilMillis() {
            return Math.max(base.millis(), log.isEmpty() ? 0 : log.getLast().untilMillis());
        }
    }

    public ArchiveListing(List<FullBackup> checked, List<FullBackup> unchecked,
            List<LogPart> parts) {
        this.checked = checked.stream()
                .sorted(Comparator.comparingLong(FullBackup::index)
                        .thenComparingLong(FullBackup::millis))
                .toList();
        this.unchecked = List.copyOf(unchecked);
        this.parts = parts.stream().sorted(Comparator.comparingLong(LogPart::first)
                .thenComparing(Comparator.comparingLong(LogPart::last).reversed())).toList();
    }

    /// Returns the backups that were read back, the oldest first.
    public List<FullBackup> checked() {
        return checked;
    }

    public List<FullBackup> unchecked() {
        return unchecked;
    }

    /// Returns the parts of the log by their first index. They overlap where two nodes have uploaded at once.
    public List<LogPart> parts() {
        return parts;
    }

    public @Nullable FullBackup newest() {
        return checked.isEmpty() ? null : checked.getLast();
    }

    /// Returns a backup with as much of the log as a moment needs, or as there is.
    public Chain chainOf(FullBackup base, long atMillis) {
        var log = new ArrayList<LogPart>();
        long reached = base.index();
        long until = base.millis();
        for (var part : parts) {
            if (part.first() > reached + 1 || until >= atMillis) break;
            if (part.last() <= reached) continue;
            log.add(part);
            reached = part.last();
            until = part.untilMillis();
        }
        return new Chain(base, log);
    }

    /// Returns what restores a moment; null if nothing does.
    ///
    /// @param atMillis [Long#MAX_VALUE] for the newest state
    public @Nullable Chain chainFor(long atMillis) {
        for (var base : checked.reversed()) {
            if (base.millis() > atMillis) continue;
            var chain = chainOf(base, atMillis);
            return atMillis == Long.MAX_VALUE || chain.untilMillis() >= atMillis ? chain : null;
        }
        return null;
    }

    /// Returns the times that can be restored, the oldest first.
    public List<Span> spans() {
        var spans = new ArrayList<Span>();
        for (int i = 0; i < checked.size(); i++) {
            var base = checked.get(i);
            long next = i + 1 < checked.size() ? checked.get(i + 1).millis() : Long.MAX_VALUE;
            long until = Math.min(next, chainOf(base, next).untilMillis());
            boolean continues = !spans.isEmpty() && spans.getLast().untilMillis() >= base.millis();
            spans.add(new Span(continues ? spans.removeLast().fromMillis() : base.millis(), until));
        }
        return spans;
    }
}
