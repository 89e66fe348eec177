package org.bellwether.resp.connection;

import org.bellwether.api.Outcome;
import org.bellwether.api.StoreRequest;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.session.Action;

/// A `PUBLISH` behind running requests.
final class MessageStep extends StoreStep {
    /// A script has about this much beside its arguments.
    private static final int SCRIPT_BYTES = 128;

    private final Action.Publisher publisher;

    MessageStep(StartedRequest request, Action.Publisher publisher) {
        super(request);
        this.publisher = publisher;
    }

    @Override
    public Kind kind() {
        return Kind.MESSAGE;
    }

    @Override
    public boolean isLocal() {
        return true;
    }

    @Override
    public long sequenceBytes() {
        return (long) SCRIPT_BYTES + request.parsed().bytes();
    }

    @Override
    StoreRequest inSequence() {
        return publisher.throughLog(request);
    }

    @Override
    void run() {
        request.answer(out -> {
            try {
                publisher.write(request.session(), request.arguments(), out);
            } catch (CommandError refused) {
                out.error(refused.reply());
            }
        });
    }

    @Override
    public void accept(Outcome outcome) {
        if (outcome instanceof Outcome.Applied)
            request.accept(outcome, true);
        else
            request.fail(outcome);
    }
}
