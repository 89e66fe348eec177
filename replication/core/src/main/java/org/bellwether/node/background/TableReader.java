package org.bellwether.node.background;

import org.bellwether.api.Outcome;

/// A part that holds views of the tables, or results from them. Called on the loop.
public interface TableReader {
    /// The tables may be wrong, or may soon be older. Callers that have no view yet must fail.
    default void tablesSuspected() {}

    /// A snapshot or a placeholder has replaced the tables.
    default void tablesReplaced() {}

    /// The node stops.
    ///
    /// @param outcome for the callers that wait
    default void close(Outcome outcome) {}

    /// Returns a reader that gives up all its work at each of these events.
    static TableReader releasing(Runnable release) {
        return new TableReader() {
            @Override
            public void tablesSuspected() {
                release.run();
            }

            @Override
            public void tablesReplaced() {
                release.run();
            }

            @Override
            public void close(Outcome outcome) {
                release.run();
            }
        };
    }
}
