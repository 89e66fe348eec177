package org.bellwether.resp.connection;

import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.StoreRequest;

/// A script that only reads, as far as this node knows. By itself it runs on this node, and in a
/// sequence on the leader.
final class ReadingScriptStep extends StoreStep {
    private final Command.Program script;
    private final Predicate<Outcome> needsLeader;

    /// @param needsLeader whether the script must run again as a write after this outcome
    ReadingScriptStep(StartedRequest request, Bytes code, Predicate<Outcome> needsLeader) {
        super(request);
        this.script = new Command.Program(code);
        this.needsLeader = needsLeader;
    }

    @Override
    public Kind kind() {
        return Kind.EXCLUSIVE;
    }

    @Override
    public boolean onlyReads() {
        return true;
    }

    @Override
    public boolean isLocal() {
        return !request.session().reads().areLinearizable();
    }

    @Override
    StoreRequest inSequence() {
        return script;
    }

    @Override
    void run() {
        request.readUnchecked(new Read.Program(script.code()), outcome -> {
            if (needsLeader.test(outcome))
                new WriteStep(request, script, request.timeout()).run();
            else
                request.accept(outcome);
        });
    }

    @Override
    public void accept(Outcome outcome) {
        request.acceptOfWrite(outcome);
    }
}
