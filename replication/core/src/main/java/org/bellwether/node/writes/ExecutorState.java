package org.bellwether.node.writes;

import java.util.List;
import org.bellwether.node.requests.PendingWrite;

/// The state of a [WriteExecutor] between two turns of the loop. Later writes wait unless it is
/// idle.
///
/// ```
/// Idle            → Idle             writes run on the loop, and fit into one entry
/// Idle            → AwaitingMemory   the next write is slow
/// AwaitingMemory  → Running          at once on the first try; on the second, after a wait
/// Running         → AwaitingMemory   the first try has run out of memory
/// Running         → Idle             the write has its outcome
/// Idle            → AppendingPieces  the mutations just made are too large for one entry
/// AppendingPieces → Idle             the last piece is appended
/// any             → Idle             the write is cancelled, and has had no effect
/// ```
sealed interface ExecutorState {
    enum Idle implements ExecutorState {
        IDLE
    }

    /// A slow write holds a reservation of memory.
    sealed interface OffLoop extends ExecutorState {
        OffLoopWrite slow();
    }

    record AwaitingMemory(OffLoopWrite slow) implements OffLoop {}

    record Running(OffLoopWrite slow) implements OffLoop {}

    record AppendingPieces(PiecedEntry entry) implements ExecutorState {}

    default boolean mayFollow(ExecutorState before) {
        return switch (this) {
            case Idle _ -> true;
            case AwaitingMemory(var slow) -> before instanceof Idle
                    || (before instanceof Running(var first) && first.write.equals(slow.write));
            case Running(var slow) -> before.equals(new AwaitingMemory(slow));
            case AppendingPieces _ -> before instanceof Idle;
        };
    }

    default boolean isBusy() {
        return !(this instanceof Idle);
    }

    /// Returns the writes that are under way.
    default List<PendingWrite> writes() {
        return switch (this) {
            case Idle _ -> List.of();
            case OffLoop it -> List.of(it.slow().write);
            case AppendingPieces(var entry) -> entry.writes.callers();
        };
    }

    /// Returns the size of the pieces that are not appended yet.
    default long pieceBytes() {
        return this instanceof AppendingPieces(var entry) ? entry.leftBytes() : 0;
    }
}
