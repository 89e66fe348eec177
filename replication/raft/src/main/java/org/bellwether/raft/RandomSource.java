package org.bellwether.raft;

/// The source of all random numbers in the core. It is a parameter, so that a seed replays every
/// run.
@FunctionalInterface
public interface RandomSource {
    /// Returns a uniformly distributed number from 0 (inclusive) to `bound` (exclusive).
    int nextInt(int bound);
}
