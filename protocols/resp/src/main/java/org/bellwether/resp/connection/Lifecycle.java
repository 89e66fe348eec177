package org.bellwether.resp.connection;

/// The state of one connection. It only moves towards its end, and each event that comes too late
/// changes nothing.
///
/// ```
/// OPEN           → IN_TRANSACTION  MULTI has arrived; and back at its EXEC, DISCARD or RESET
/// IN_TRANSACTION → DISMISSED       the client must leave, but its transaction may arrive first
/// these three    → DRAINING        the input has ended, or nothing more of it may run
/// DRAINING       → FLUSHING        the node is closing, so no reply waits for other nodes
/// these two      → LINGERING       the last reply is on its way
/// DRAINING       → ORPHANED        the socket is gone, and a write waits for AbandonedWrites
/// any other      → CLOSED
/// ```
final class Lifecycle {

    private State state = State.OPEN;
    private Retirement retirement = Retirement.NONE;

    enum State {
        OPEN, IN_TRANSACTION, DISMISSED, DRAINING, FLUSHING, LINGERING, ORPHANED, CLOSED;

        boolean takesRequests() {
            return this == OPEN || this == IN_TRANSACTION || this == DISMISSED;
        }

        boolean mayFollow(State before) {
            return switch (this) {
                case OPEN, DISMISSED -> before == IN_TRANSACTION;
                case IN_TRANSACTION -> before == OPEN;
                case DRAINING -> before.takesRequests();
                case FLUSHING, ORPHANED -> before == DRAINING;
                case LINGERING -> before == DRAINING || before == FLUSHING;
                case CLOSED -> before != CLOSED;
            };
        }
    }

    /// Which requests close the connection instead of getting a reply, because the client must
    /// continue with another node. Workers exit at an error, but connect again after a close.
    enum Retirement {
        NONE,
        /// Blocking commands that have taken nothing.
        BLOCKING,
        /// Also all requests that the cluster fails. The node stops or leaves.
        FULL
    }

    /// A wrong move could cut a pipeline or a transaction unnoticed, so it closes the connection.
    private void moveTo(State next) {
        if (!next.mayFollow(state))
            throw new IllegalStateException("a connection went from " + state + " to " + next);
        state = next;
    }

    State state() {
        return state;
    }

    /// Whether no request follows the pending ones.
    boolean isEnding() {
        return !state.takesRequests();
    }

    boolean hasSentLast() {
        return state == State.LINGERING || !hasSocket();
    }

    boolean hasSocket() {
        return !isOrphaned() && !isClosed();
    }

    boolean isOrphaned() {
        return state == State.ORPHANED;
    }

    boolean isClosed() {
        return state == State.CLOSED;
    }

    void onTransactionBegun() {
        if (state == State.OPEN) moveTo(State.IN_TRANSACTION);
    }

    void onTransactionEnded() {
        if (state == State.IN_TRANSACTION) moveTo(State.OPEN);
        if (state == State.DISMISSED) moveTo(State.DRAINING);
    }

    /// Lettuce would resend the rest of a transaction without its `MULTI`.
    void dismiss() {
        if (state == State.IN_TRANSACTION) moveTo(State.DISMISSED);
        if (state == State.OPEN) moveTo(State.DRAINING);
    }

    void drain() {
        if (state.takesRequests()) moveTo(State.DRAINING);
    }

    void flush() {
        if (state != State.FLUSHING && !hasSentLast()) moveTo(State.FLUSHING);
    }

    void onLastReply() {
        moveTo(State.LINGERING);
    }

    void orphan() {
        drain();
        moveTo(State.ORPHANED);
    }

    void close() {
        if (!isClosed()) moveTo(State.CLOSED);
    }

    void retire(Retirement wanted) {
        if (!has(wanted)) retirement = wanted;
    }

    /// Whether the connection is retired at least so far.
    boolean has(Retirement least) {
        return retirement.compareTo(least) >= 0;
    }
}
