package org.bellwether.node.writes;

/// The places in which writes and their outcomes wait. They outlive each [WriteRole], because
/// callers keep waiting while the leader changes.
final class WriteStages {
    final Inbox inbox;
    final ForwardedWrites forwarded;
    final AppendedWrites appended;
    final UnchangedWrites unchanged;
    final LeaderAckedWrites leaderAcked;
    final ForwardReplies replies;
    final ClientPresence clients;

    WriteStages(WriteParts parts) {
        inbox = new Inbox(parts.limits(), parts.checks());
        clients = new ClientPresence(parts.context(), parts.loop());
        forwarded = new ForwardedWrites(parts, inbox, clients);
        leaderAcked = new LeaderAckedWrites(parts.events());
        appended = new AppendedWrites(inbox, parts.unknown(), leaderAcked, parts.checks());
        unchanged = new UnchangedWrites(parts.context(), parts.storage(), parts.reads(),
                parts.safeguards(), inbox);
        replies = new ForwardReplies(parts.context(), parts.safeguards());
    }

    /// Returns the memory of the writes that this node has executed, and the log has not decided.
    long executedBytes() {
        return appended.work() + unchanged.bytes();
    }

    /// Whether a caller still waits for one of those writes.
    boolean hasExecutedCallers() {
        return appended.hasCallers() || unchanged.hasCallers();
    }
}
