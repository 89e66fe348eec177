package org.bellwether.node.writes;

import org.bellwether.transport.Addressee;

/// Keeps the writes that clients send to this node in order while leadership moves between other
/// nodes (ADR 13).
///
/// Each forwarded message names the term of its leader, and is appended in that term or never. The
/// log holds all entries of one term before those of the next. So a write that was forwarded in an
/// earlier term cannot take effect after one that is forwarded now. Only a write that never ran is
/// sent again, and must come first. Later writes therefore wait until the earlier ones are decided.
///
/// Not final: a test overrides a method to plant a bug, which the simulation must find.
public class WriteOrder {
    /// The term in which the unanswered messages were sent.
    private long term;
    private int unanswered;
    /// The latest term whose leader refused a write because it no longer led.
    private long endedTerm;

    /// Whether writes must wait that would be appended in this term. Hook for a planted bug.
    public boolean holdsBack(long next) {
        return next <= endedTerm || unanswered > 0 && next != term;
    }

    /// Returns the addressee of the pop of a blocking call. Hook for a planted bug.
    public Addressee addresseeOfPop(long leaderTerm) {
        return Addressee.leaderOf(leaderTerm);
    }

    /// Whether writes must wait for this node's own entries of an earlier term, or for a fence. Hook
    /// for a planted bug.
    public boolean holdsBackInDoubt() {
        return true;
    }

    public void sent(long leaderTerm) {
        term = leaderTerm;
        unanswered++;
    }

    public void settled() {
        unanswered--;
    }

    public void refused(long leaderTerm) {
        endedTerm = Math.max(endedTerm, leaderTerm);
    }
}
