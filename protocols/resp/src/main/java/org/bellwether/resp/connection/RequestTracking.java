package org.bellwether.resp.connection;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Step;
import org.bellwether.api.Watch;
import org.bellwether.frontend.security.Permission;
import org.bellwether.resp.pubsub.Tracking;
import org.bellwether.resp.session.ParsedRequest;
import org.bellwether.resp.session.Session;
import org.jspecify.annotations.Nullable;

/// Tells [Tracking] what one request reads and writes. Only the requests of a client that has turned
/// on `CLIENT TRACKING` have this object.
///
/// With `NOLOOP`, the tracking must know the revisions that a write has taken. An outcome names only
/// the revision after it, which is another client's if nothing has changed. So the write runs as a
/// transaction whose first step, the probe, reads the revision before it. A script reports that
/// revision itself.
final class RequestTracking {
    private static final Bytes ANY_KEY = Bytes.utf8("-");

    private final Session session;
    private final Tracking tracking;
    private List<Bytes> readKeys = List.of();
    private boolean holdsInvalidations;
    private boolean hasProbe;
    private boolean isTransaction;

    RequestTracking(Session session) {
        this.session = session;
        this.tracking = session.tracking();
    }

    /// Tracks the keys that these requests read, because the client may cache them.
    void trackReadsOf(List<ParsedRequest> requests) {
        var access = session.access();
        readKeys = requests.stream().filter(each -> each.denialBeforeStart() == null)
                .flatMap(ParsedRequest::readKeys)
                .filter(key -> access.hasPattern(Permission.READ, key))
                .toList();
        tracking.onRead(readKeys);
    }

    /// Tracks the keys again, because a change before or during the read has ended their tracking.
    void renew() {
        tracking.onRead(readKeys);
    }

    void onReplyWritten(@Nullable Outcome outcome) {
        if (!holdsInvalidations) return;
        tracking.onWriteEnded(
                outcome instanceof Outcome.Applied(var _, var at) ? at : Revision.NONE);
    }

    /// Returns the command to send for a client with `NOLOOP`.
    Command withProbe(Command command) {
        // A large value travels in an upload, which cannot have a probe.
        if (session.limits().hasLongValue(command))
            return command;
        if (!holdsInvalidations) tracking.onWriteStarting();
        holdsInvalidations = true;
        var steps = new ArrayList<Step>();
        steps.add(new Read.Count(List.of(ANY_KEY)));
        List<Watch> watches = List.of();
        if (command instanceof Command.Transaction transaction) {
            isTransaction = true;
            watches = transaction.watches();
            steps.addAll(transaction.steps());
        } else if (command instanceof Command.Plain plain) {
            steps.add(plain);
        }
        hasProbe = steps.size() > 1;
        return hasProbe ? new Command.Transaction(watches, steps) : command;
    }

    /// Returns the outcome that the client's own command would have had.
    Outcome withoutProbe(Outcome outcome) {
        if (!hasProbe || !(outcome instanceof Outcome.Applied(Result.Steps(var steps), var at)))
            return outcome;
        if (steps.getFirst() instanceof Outcome.Applied(var _, var before))
            tracking.onOwnRevisions(before, at);
        return isTransaction
                ? new Outcome.Applied(new Result.Steps(steps.subList(1, steps.size())), at)
                : steps.getLast();
    }
}
