package org.bellwether.server.resp.pubsub;

import java.util.Deque;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.jspecify.annotations.Nullable;

/// For `CLIENT TRACKING … NOLOOP`: tells the changes that a client has made itself from all others, by
/// their revisions. A node may learn of a change before or after the outcome of its write, so changes
/// wait while a write is under way.
final class OwnWrites {
    private static final int KEPT_MAX = Limits.RESP_PIPELINE_MAX;

    private final Consumer<Bytes> invalidate;
    private final Deque<KeyEvent> undecided = new ArrayDeque<>(0);
    private final SequencedSet<Revision> revisions = new LinkedHashSet<>();
    private int running;

    OwnWrites(Consumer<Bytes> invalidate) {
        this.invalidate = invalidate;
    }

    void onStarted() {
        running++;
    }

    /// @param outcome null if the write has not reached the store
    void onEnded(@Nullable Outcome outcome) {
        running--;
        var decided = Revision.NONE;
        if (outcome instanceof Outcome.Applied(var result, var at)) {
            decided = at;
            if (hasTakenRevision(result)) revisions.add(at);
            if (revisions.size() > KEPT_MAX) revisions.removeFirst();
        }
        while (!undecided.isEmpty()
                && (running == 0 || undecided.getFirst().at().compareTo(decided) <= 0))
            decide(undecided.removeFirst());
    }

    /// A write that has changed nothing has the revision of another client's write. If the result does
    /// not tell, the client gets an invalidation too many, which does no harm.
    private static boolean hasTakenRevision(Result result) {
        if (result instanceof Result.Batch(var results))
            return results.stream().anyMatch(OwnWrites::hasTakenRevision);
        return result instanceof Result.Written
                || result instanceof Result.Deleted(boolean existed) && existed;
    }

    void onChanged(KeyEvent event) {
        undecided.addLast(event);
        if (running == 0 || undecided.size() > KEPT_MAX) decide(undecided.removeFirst());
    }

    /// A write shares its revision with the removal of an expired key that it replaces.
    private void decide(KeyEvent event) {
        if (event.group() == 'x' || !revisions.contains(event.at())) invalidate.accept(event.key());
    }
}
