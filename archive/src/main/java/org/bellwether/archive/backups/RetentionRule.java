package org.bellwether.archive.backups;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import org.bellwether.archive.backups.format.ArchiveListing;
import org.bellwether.archive.backups.format.FullBackup;
import org.bellwether.archive.backups.format.LogPart;
import org.jspecify.annotations.Nullable;

/// Decides which objects of an archive stay. The newest checked backup always stays.
///
/// @param keep   every moment of this time before now can be restored
/// @param daily  the first backup of each of so many days stays too, without its log
/// @param weekly likewise for weeks, which begin on Monday in UTC
public record RetentionRule(Duration keep, int daily, int weekly) {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    /// 1970 began on a Thursday.
    private static final long DAYS_AFTER_MONDAY = 3;

    /// The objects that the rule does not keep.
    ///
    /// @param base the backup that replaces them; null if there is none
    record Surplus(@Nullable FullBackup base, List<FullBackup> backups, List<LogPart> parts) {}

    /// A clock that jumps ahead must not cost the history. So the time since the backup before the newest
    /// counts as two intervals at most.
    ///
    /// @param every the time between full backups
    Surplus surplusOf(ArchiveListing listing, long clockMillis, Duration every) {
        var checked = listing.checked();
        if (checked.isEmpty()) return new Surplus(null, List.of(), List.of());
        long nowMillis = Math.min(clockMillis,
                checked.get(Math.max(0, checked.size() - 2)).millis() + 2 * every.toMillis());
        int base = 0;
        while (base + 1 < checked.size()
                && checked.get(base + 1).millis() <= nowMillis - keep.toMillis())
            base++;
        var backups = new ArrayList<FullBackup>();
        var days = new HashSet<Long>();
        var weeks = new HashSet<Long>();
        long today = nowMillis / DAY_MILLIS;
        for (var backup : checked.subList(0, base)) {
            long day = backup.millis() / DAY_MILLIS;
            boolean isDaily = days.add(day) && today - day < daily;
            boolean isWeekly = weeks.add(weekOf(day)) && weekOf(today) - weekOf(day) < weekly;
            if (!isDaily && !isWeekly) backups.add(backup);
        }
        long newestIndex = checked.getLast().index();
        listing.unchecked().stream().filter(backup -> backup.index() <= newestIndex)
                .forEach(backups::add);
        long baseIndex = checked.get(base).index();
        return new Surplus(checked.get(base), backups,
                listing.parts().stream().filter(part -> part.last() <= baseIndex).toList());
    }

    private static long weekOf(long day) {
        return (day + DAYS_AFTER_MONDAY) / 7;
    }
}
