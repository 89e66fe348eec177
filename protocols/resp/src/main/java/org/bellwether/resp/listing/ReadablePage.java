package org.bellwether.resp.listing;

import java.util.function.Consumer;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.frontend.security.Permission;
import org.bellwether.resp.session.RespRequest;

/// Reads one page of the selected database as if the store had only those that the client may read. Each prefix of the user is read by itself,
/// so neither the page nor its cursor depends on other keys.
public final class ReadablePage implements Consumer<Outcome> {
    private final RespRequest request;
    private final PageSource source;
    private final ReadableKeys keys;
    private final Consumer<? super Outcome> done;

    /// Reads pages of the store, without a check of permissions.
    @FunctionalInterface
    interface PageSource {
        void read(Read.ScanDatabase scan, Consumer<? super Outcome> done);
    }

    private ReadablePage(RespRequest request, PageSource source, Read.Scan scan,
            Consumer<? super Outcome> done) {
        this.source = source;
        this.request = request;
        this.keys = new ReadableKeys(request.session().access(), scan);
        this.done = done;
    }

    /// @param done gets a [Result.TypedPage], or the outcome of a read that has failed
    public static void read(RespRequest request, Read.Scan scan, Consumer<? super Outcome> done) {
        read(request, request::readUnchecked, scan, done);
    }

    static void read(RespRequest request, PageSource source, Read.Scan scan,
            Consumer<? super Outcome> done) {
        if (request.session().access().allowsAll(Permission.READ, scan.prefix())) {
            source.read(new Read.ScanDatabase(request.session().database(), scan), done);
        } else {
            new ReadablePage(request, source, scan, done).readOn(Revision.NONE);
        }
    }

    private void readOn(Revision at) {
        var scan = request.isWanted() ? keys.nextScan() : null;
        if (scan == null)
            done.accept(new Outcome.Applied(keys.page(), at));
        else
            source.read(new Read.ScanDatabase(request.session().database(), scan), this);
    }

    @Override
    public void accept(Outcome outcome) {
        if (outcome instanceof Outcome.Applied(Result.TypedPage page, var at)) {
            keys.add(page);
            readOn(at);
        } else {
            done.accept(outcome);
        }
    }
}
