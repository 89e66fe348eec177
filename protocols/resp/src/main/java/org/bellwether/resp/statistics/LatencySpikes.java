package org.bellwether.resp.statistics;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;

/// The seconds in which a command took at least `latency-monitor-threshold`, each with its longest
/// one. Redis calls them the event `command`.
public final class LatencySpikes {
    public static final String EVENT = "command";
    private static final int SPIKES_MAX = 160;

    private final Deque<Spike> spikes = new ArrayDeque<>();
    private long thresholdMicros;
    private long longestMillis;

    public record Spike(long epochSeconds, long millis) {}

    public void configure(Settings settings) {
        thresholdMicros = 1_000 * settings.number(Setting.LATENCY_MONITOR_THRESHOLD);
    }

    public void onAnswered(long micros) {
        if (thresholdMicros == 0 || micros < thresholdMicros) return;
        long second = Instant.now().getEpochSecond();
        long millis = micros / 1_000;
        if (!spikes.isEmpty() && spikes.getLast().epochSeconds == second)
            millis = Math.max(millis, spikes.removeLast().millis);
        spikes.addLast(new Spike(second, millis));
        if (spikes.size() > SPIKES_MAX) spikes.removeFirst();
        longestMillis = Math.max(longestMillis, millis);
    }

    /// Returns the spikes, the oldest first.
    public List<Spike> history() {
        return List.copyOf(spikes);
    }

    public long longestMillis() {
        return longestMillis;
    }

    public void reset() {
        spikes.clear();
        longestMillis = 0;
    }
}
