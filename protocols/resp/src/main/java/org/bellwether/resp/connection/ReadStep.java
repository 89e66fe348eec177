package org.bellwether.resp.connection;

import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.StoreRequest;

/// A read of keys.
final class ReadStep extends StoreStep {
    private final Read.Plain read;

    ReadStep(StartedRequest request, Read.Plain read) {
        super(request);
        this.read = read;
    }

    @Override
    public Kind kind() {
        return Kind.READ;
    }

    @Override
    public boolean isLocal() {
        return !request.session().reads().areLinearizable();
    }

    @Override
    StoreRequest inSequence() {
        return read;
    }

    @Override
    void run() {
        request.renewTracking();
        store.window().onStarted(windowKeys());
        store.read(read, request.timeout(), this);
    }

    @Override
    int windowKeys() {
        return runsByItself() ? request.parsed().keyCount() : 0;
    }

    @Override
    public void accept(Outcome outcome) {
        request.accept(outcome, !runsByItself());
    }
}
