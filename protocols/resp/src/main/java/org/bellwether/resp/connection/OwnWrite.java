package org.bellwether.resp.connection;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.api.Watch;
import org.bellwether.resp.pubsub.Tracking;

/// A write of a client with `CLIENT TRACKING … NOLOOP`, which must know the revisions that the write has
/// taken. An outcome names only the revision after it, which is another client's if nothing has
/// changed. So the write runs as a transaction whose first step reads the revision before it. A program
/// reports that revision itself.
final class OwnWrite {
    private static final Bytes ANY_KEY = Bytes.utf8("-");

    private final Tracking tracking;
    private boolean hasProbe;
    private boolean isTransaction;

    OwnWrite(Tracking tracking) {
        this.tracking = tracking;
    }

    Command withProbe(Command command) {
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
