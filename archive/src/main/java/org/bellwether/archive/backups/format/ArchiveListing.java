package org.bellwether.archive.backups.format;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The objects of one cluster, and the moments that they can restore. Their names tell all that.
public final class ArchiveListing {
    /// The moment that stands for the newest state.
    public static final long NEWEST = Long.MAX_VALUE;

    private final List<FullBackup> checked;
    private final List<FullBackup> unchecked;
    private final List<LogPart> parts;
    private final ArchiveEnd end;

    /// A period, in milliseconds since 1970.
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
            return log.stream().mapToLong(LogPart::untilMillis).reduce(base.millis(), Math::max);
        }

        /// Returns the objects in the order in which a restore reads them.
        public List<ArchiveObject> objects() {
            return Stream.<ArchiveObject>concat(Stream.of(base), log.stream()).toList();
        }
    }

    public ArchiveListing(List<FullBackup> checked, List<FullBackup> unchecked,
            List<LogPart> parts) {
        this(checked, unchecked, parts, Stream.concat(parts.stream().map(LogPart::end),
                Stream.concat(checked.stream(), unchecked.stream()).map(FullBackup::end))
                .reduce(ArchiveEnd.NONE, ArchiveEnd::max));
    }

    private ArchiveListing(List<FullBackup> checked, List<FullBackup> unchecked,
            List<LogPart> parts, ArchiveEnd end) {
        this.end = end;
        this.checked = checked.stream()
                .sorted(Comparator.comparingLong(FullBackup::index)
                        .thenComparingLong(FullBackup::millis))
                .toList();
        this.unchecked = List.copyOf(unchecked);
        this.parts = parts.stream().sorted(Comparator.comparingLong(LogPart::first)
                .thenComparing(Comparator.comparingLong(LogPart::last).reversed())).toList();
    }

    ArchiveListing endingAt(ArchiveEnd known) {
        return new ArchiveListing(checked, unchecked, parts, known);
    }

    /// Returns the listing for a restore. That checks what it reads, so it can use unchecked backups too.
    ///
    /// @param unreadable the names of objects to leave out
    public ArchiveListing forRestore(Set<String> unreadable) {
        Predicate<ArchiveObject> isUsable = object -> !unreadable.contains(object.name());
        return new ArchiveListing(
                Stream.concat(checked.stream(), unchecked.stream()).filter(isUsable).toList(),
                List.of(), parts.stream().filter(isUsable).toList(), end);
    }

    /// Returns the newest state of which the archive has a trace.
    public ArchiveEnd end() {
        return end;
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

    /// Returns the last index of the log that follows an index without a gap.
    public long endOfLogAfter(long index) {
        return chainOf(new FullBackup(index, 0, 0, 0), NEWEST).lastIndex();
    }

    /// Returns what restores a moment; null if nothing does.
    ///
    /// @param atMillis or [#NEWEST]
    public @Nullable Chain chainFor(long atMillis) {
        var chain = chainTowards(atMillis);
        boolean arrives = chain != null && (atMillis == NEWEST
                ? chain.lastIndex() >= end.index()
                : chain.untilMillis() >= atMillis);
        return arrives ? chain : null;
    }

    /// Returns the chain that gets closest to a moment; null if all backups are later.
    public @Nullable Chain chainTowards(long atMillis) {
        for (var base : checked.reversed()) {
            if (base.millis() <= atMillis) return chainOf(base, atMillis);
        }
        return null;
    }

    /// Returns the times after the oldest backup that none of these listings restores on its own.
    ///
    /// @param listings [subsets][#forRestore] of one listing
    public static List<Span> gapsOf(List<ArchiveListing> listings) {
        var spans = listings.stream().flatMap(listing -> listing.spans().stream())
                .sorted(Comparator.comparingLong(Span::fromMillis)).toList();
        if (spans.isEmpty()) return List.of();
        var gaps = new ArrayList<Span>();
        long reached = spans.getFirst().fromMillis();
        for (var span : spans) {
            if (span.fromMillis() > reached) gaps.add(new Span(reached, span.fromMillis()));
            reached = Math.max(reached, span.untilMillis());
        }
        if (listings.stream().allMatch(listing -> listing.chainFor(NEWEST) == null))
            gaps.add(new Span(reached, listings.getFirst().end.millis()));
        return List.copyOf(gaps);
    }

    /// Returns the times that can be restored, the oldest first.
    public List<Span> spans() {
        var spans = new ArrayList<Span>();
        for (int i = 0; i < checked.size(); i++) {
            var base = checked.get(i);
            long next = i + 1 < checked.size() ? checked.get(i + 1).millis() : NEWEST;
            long until = Math.min(next, chainOf(base, next).untilMillis());
            boolean continues = !spans.isEmpty() && spans.getLast().untilMillis() >= base.millis();
            spans.add(new Span(continues ? spans.removeLast().fromMillis() : base.millis(), until));
        }
        return spans;
    }
}
