package org.bellwether.tests.soak;

/// A user of the shared cluster. It checks its own guarantees, and fails with an [AssertionError].
public interface SoakApplication {
    /// Stores its first data, and starts its loops with [SoakRun#repeat].
    void start() throws Exception;

    /// Makes its last checks. The faults and the loops have ended.
    default void finish() throws Exception {}
}
