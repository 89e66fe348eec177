package org.bellwether.frontend.connections;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/// Counts the answered requests of one port, and their durations. Used only on the event loop.
public final class RequestStatistics {
    /// The kinds of requests. There are few, so that the number of time series stays small.
    public enum Operation {
        READ, WRITE, TRANSACTION,
        /// Everything else, for example membership changes and health checks.
        OTHER
    }

    /// How a request ended.
    public enum Ending {
        /// It was performed. That includes an absent key, and a write whose condition did not hold.
        OK,
        /// It was wrong, or broke a limit. A retry gets the same answer.
        REFUSED,
        /// The node or the cluster could not perform it. Nothing happened.
        UNAVAILABLE,
        /// The write may have happened, or may still.
        UNKNOWN
    }

    private final Map<Operation, Figures> figures = new EnumMap<>(Operation.class);

    private static final class Figures {
        final DurationHistogram durations = new DurationHistogram();
        long ok;
        long refused;
        long unavailable;
        long unknown;

        void add(Ending ending) {
            switch (ending) {
                case OK -> ok++;
                case REFUSED -> refused++;
                case UNAVAILABLE -> unavailable++;
                case UNKNOWN -> unknown++;
            }
        }

        long count(Ending ending) {
            return switch (ending) {
                case OK -> ok;
                case REFUSED -> refused;
                case UNAVAILABLE -> unavailable;
                case UNKNOWN -> unknown;
            };
        }
    }

    RequestStatistics() {
        for (var operation : Operation.values())
            figures.put(operation, new Figures());
    }

    private Figures of(Operation operation) {
        return Objects.requireNonNull(figures.get(operation));
    }

    /// @param nanos from the arrival of the whole request to its reply
    public void record(Operation operation, Ending ending, long nanos) {
        var its = of(operation);
        its.add(ending);
        its.durations.record(nanos);
    }

    public long count(Operation operation, Ending ending) {
        return of(operation).count(ending);
    }

    public DurationHistogram.Snapshot durations(Operation operation) {
        return of(operation).durations.snapshot();
    }
}
