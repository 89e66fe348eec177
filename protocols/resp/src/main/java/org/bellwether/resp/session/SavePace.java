package org.bellwether.resp.session;

import java.time.Duration;
import java.util.List;
import org.bellwether.resp.config.SaveRule;

/// Decides when a node saves by the [SaveRule]s, and when its file counts as stale. Times are on one
/// monotonic clock.
///
/// Saves take at most a tenth of the time, so a large file can be late. It is stale if it is late by
/// more than the longest rule, or if a due save fails.
final class SavePace {
    private static final int PAUSE_FACTOR = 9;
    private static final Duration RETRY_PAUSE_MIN = Duration.ofSeconds(10);
    /// Covers an election.
    private static final Duration PATIENCE_MIN = Duration.ofSeconds(10);
    /// A node whose data may be older does not save by a rule.
    static final Duration STALENESS_MAX = Duration.ofSeconds(2);

    private final List<SaveRule> rules;
    private final Duration patience;
    private Duration pauseEnd = Duration.ZERO;
    private Duration notDueAt = Duration.ZERO;
    private boolean hasFailed;

    enum Step {
        WAIT, SAVE, WITHDRAW
    }

    /// What a file lacks.
    ///
    /// @param age       of the file
    /// @param changes   [Long#MAX_VALUE] if this cluster has no file here, which is then due at once
    /// @param staleness of the node's own data
    record Backlog(Duration age, long changes, Duration staleness) {}

    /// @param rules not empty
    SavePace(List<SaveRule> rules) {
        this.rules = rules;
        this.patience = Duration.ofSeconds(rules.stream().mapToLong(SaveRule::seconds)
                .reduce(PATIENCE_MIN.toSeconds(), Math::max));
    }

    /// Called every second while no save runs.
    ///
    /// @param now since the node's start
    Step next(Duration now, Backlog backlog) {
        boolean isDue = backlog.changes == Long.MAX_VALUE || rules.stream().anyMatch(
                rule -> backlog.age.toSeconds() >= rule.seconds()
                        && backlog.changes >= rule.changes());
        if (!isDue) notDueAt = now;
        if (isDue && now.compareTo(pauseEnd) >= 0 && backlog.staleness.compareTo(STALENESS_MAX) < 0)
            return Step.SAVE;
        return (isDue && hasFailed) || now.minus(notDueAt).compareTo(patience) > 0
                || backlog.staleness.compareTo(patience) > 0 ? Step.WITHDRAW : Step.WAIT;
    }

    /// Called after each save, also one that a client has requested.
    void onSaveEnded(Duration began, Duration now, boolean isSaved) {
        var pause = now.minus(began).multipliedBy(PAUSE_FACTOR);
        pauseEnd = now
                .plus(isSaved || pause.compareTo(RETRY_PAUSE_MIN) > 0 ? pause : RETRY_PAUSE_MIN);
        hasFailed = !isSaved;
        if (isSaved) notDueAt = now;
    }

    boolean hasFailed() {
        return hasFailed;
    }
}
