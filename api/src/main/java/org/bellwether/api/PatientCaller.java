package org.bellwether.api;

import java.util.function.Consumer;

/// **Internal:** not for applications.
///
/// A caller of [KeyValueStore#write] whose timeout stands still while the leader is busy with
/// earlier writes. It suits clients that have chosen no timeout of their own. Its *patience* is a
/// grace period: the most by which the timeout may grow.
public interface PatientCaller extends Consumer<Outcome> {
    /// Returns the grace period, which is used only while the write waits for its turn.
    long patienceNanos();

    /// Whether the client has gone, and the store should drop a write that has had no effect so far.
    ///
    /// @param isRepeat whether the write was lost with an earlier leader, or with the link to it
    default boolean isCancelled(boolean isRepeat) {
        return false;
    }

    /// Returns the grace period of any caller; 0 unless it is a [PatientCaller].
    static long patienceOf(Consumer<? super Outcome> caller) {
        return caller instanceof PatientCaller patient ? patient.patienceNanos() : 0;
    }

    /// Returns a caller that passes its outcome on.
    static PatientCaller of(long patienceNanos, Consumer<? super Outcome> reply) {
        return new PatientCaller() {
            @Override
            public long patienceNanos() {
                return patienceNanos;
            }

            @Override
            public void accept(Outcome outcome) {
                reply.accept(outcome);
            }
        };
    }
}
