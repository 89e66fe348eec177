package org.bellwether.simulation.invariants;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.bellwether.api.Revision;
import org.bellwether.api.Token;
import org.bellwether.raft.Position;

/// The rules for replies to clients: a write is committed if it was acknowledged, synced if it was accepted, and not
/// committed if it was reported as lost. Local reads on one node never go back to an earlier revision.
public final class AnswerRules {
    private final Violations violations;
    private final Context context;
    private final List<Revision> acknowledged = new ArrayList<>();
    private final List<ReportedWrite> reported = new ArrayList<>();
    private final Set<Position> syncedSomewhere = new HashSet<>();

    private record ReportedWrite(Token write, boolean kept) {}

    interface Context {
        /// The index of the last committed entry.
        long committedThrough();

        /// The position of a committed entry.
        Position committed(long index);

        /// Whether the change that led to this revision is committed.
        boolean isCommitted(Revision revision);
    }

    AnswerRules(Violations violations, Context context) {
        this.violations = violations;
        this.context = context;
    }

    void synced(Collection<Position> entries) {
        syncedSomewhere.addAll(entries);
    }

    /// A client's write was acknowledged, or refused for the state at this revision. Checked at the end of the turn.
    public void acknowledged(Revision revision) {
        acknowledged.add(revision);
    }

    /// A client's write was accepted by the leader alone.
    public void accepted(Token write) {
        violations.require(syncedSomewhere.contains(new Position(write.term(), write.index())),
                () -> "the write " + write + " was accepted, and no disk has synced it");
    }

    /// A client learned that its write was kept, or that it was lost. Checked at the end of the turn.
    public void reported(Token write, boolean kept) {
        reported.add(new ReportedWrite(write, kept));
    }

    void readLocally(String name, WatchedNode watched, Revision at) {
        violations.require(at.number() >= watched.localRevision,
                () -> "a local read on %s went back from revision %d to %s".formatted(name,
                        watched.localRevision, at));
        watched.localRevision = Math.max(watched.localRevision, at.number());
    }

    void checkTurn() {
        for (var revision : acknowledged)
            violations.require(context.isCommitted(revision),
                    () -> "a write was acknowledged at revision " + revision
                            + ", which is not committed");
        acknowledged.clear();
        for (var each : reported)
            check(each.write, each.kept);
        reported.clear();
    }

    private void check(Token write, boolean kept) {
        long known = context.committedThrough();
        boolean there = write.index() <= known
                && context.committed(write.index()).term() == write.term();
        boolean past = context.committed(Math.min(known, write.index())).term() > write.term();
        violations.require(kept ? there : past, () -> "the write " + write + " was said to be "
                + (kept ? "kept" : "lost") + ", but it " + (there ? "is" : "is not")
                + " committed");
    }
}
