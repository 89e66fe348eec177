package org.bellwether.node.time;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Membership;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;
import org.bellwether.storage.Stamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells operators about wall clocks that differ from the cluster's date, and about steps of the
/// cluster's clocks.
public final class ClockReports {

    private static final Logger log = LoggerFactory.getLogger(ClockReports.class);
    /// A quick restart is not worth a line.
    private static final long DOWNTIME_MILLIS_MIN = 10_000;
    /// If all clocks are set together, their readings differ for one round.
    private static final long SETTLING_NANOS = Duration.ofSeconds(2).toNanos();
    private static final List<ChronoUnit> UNITS = List.of(ChronoUnit.YEARS, ChronoUnit.DAYS,
            ChronoUnit.HOURS, ChronoUnit.MINUTES);

    private final Map<NodeId, WrongClock> wrong = new TreeMap<>();
    private long ownOffsetMillis;

    private static final class WrongClock {
        final long sinceNanos;
        /// Null while it settles.
        @Nullable
        String warning;

        WrongClock(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    ClockReports() {}

    /// Returns how far this node's wall clock is ahead of the cluster's date; negative if behind.
    public Duration ownOffset() {
        return Duration.ofMillis(ownOffsetMillis);
    }

    public List<String> warnings() {
        return wrong.values().stream().map(clock -> clock.warning).filter(Objects::nonNull)
                .toList();
    }

    /// @param offsets in milliseconds, of the members whose clocks are known
    void update(Membership members, NodeId self, Map<NodeId, Long> offsets, long nowNanos) {
        ownOffsetMillis = offsets.getOrDefault(self, 0L);
        wrong.keySet().retainAll(offsets.keySet());
        offsets.forEach((node, offset) -> {
            if (Math.abs(offset) > ClusterClock.AGREEMENT_MILLIS) {
                differs(wrong.computeIfAbsent(node, _ -> new WrongClock(nowNanos)),
                        members.nameOf(node), offset, nowNanos);
                return;
            }
            var before = wrong.remove(node);
            if (before != null && before.warning != null)
                log.info("{}: its clock agrees with the cluster's date", members.nameOf(node));
        });
    }

    private static void differs(WrongClock clock, String name, long offset, long nowNanos) {
        if (nowNanos - clock.sinceNanos < SETTLING_NANOS) return;
        boolean isNew = clock.warning == null;
        clock.warning = name + ": its clock is " + text(offset)
                + (offset > 0 ? " ahead of" : " behind") + " the cluster's date; check NTP";
        if (isNew) log.warn("{}", clock.warning);
    }

    void downtimeCounted(long millis) {
        if (millis >= DOWNTIME_MILLIS_MIN)
            log.info("{} of downtime count towards the expiry of keys", text(millis));
    }

    /// This leader has applied an entry that changes the stamp.
    void dateLogged(Stamp before, Stamp after) {
        long step = after.dateMillis() - before.dateMillis()
                - (after.elapsedMillis() - before.elapsedMillis());
        if (!before.hasDate() || Math.abs(step) <= ClusterClock.AGREEMENT_MILLIS) return;
        log.warn("the cluster's date has moved {} by {}, to {}, with the system clocks",
                step > 0 ? "forward" : "back", text(step),
                Instant.ofEpochMilli(after.dateMillis()).truncatedTo(ChronoUnit.SECONDS));
    }

    private static String text(long signedMillis) {
        double millis = Math.abs(signedMillis);
        for (var unit : UNITS) {
            double count = millis / unit.getDuration().toMillis();
            if (count >= 2) return Math.round(count) + " " + unit.name().toLowerCase(Locale.ROOT);
        }
        return String.format(Locale.ROOT, "%.1f seconds", millis / 1_000);
    }
}
