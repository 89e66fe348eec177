package org.bellwether.server.resp.connection;

import org.bellwether.server.security.Access;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.server.security.Right;

/// Reads one page of the selected database as if the store had only those that the client may read. Each prefix of the user is read by itself,
/// so neither the page nor its cursor depends on other keys.
public final class ReadablePage implements Consumer<Outcome> {
    private final RespRequest request;
    private final Read.Scan scan;
    private final Iterator<Bytes> prefixes;
    private final Consumer<? super Outcome> done;
    private final List<Bytes> found = new ArrayList<>();
    private final List<String> types = new ArrayList<>();

    private ReadablePage(RespRequest request, Read.Scan scan, Consumer<? super Outcome> done) {
        this.request = request;
        this.scan = scan;
        this.done = done;
        this.prefixes = prefixesOf(request.session().access(), scan).iterator();
    }

    /// Returns the prefixes of the keys that a scan has yet to pass and the user may read, in order.
    public static List<Bytes> prefixesOf(Access access, Read.Scan scan) {
        var after = scan.after();
        return access.readablePrefixes(scan.prefix()).stream()
                .filter(each -> after == null || each.compareTo(after) > 0
                        || after.startsWith(each))
                .toList();
    }

    /// @param done told the outcome, whose result is a [Result.TypedPage]
    public static void read(RespRequest request, Read.Scan scan, Consumer<? super Outcome> done) {
        if (request.session().access().allows(Right.READ, scan.prefix())) {
            request.read(new Read.ScanDatabase(request.session().database(), scan), done);
        } else {
            new ReadablePage(request, scan, done).readOn(Revision.NONE);
        }
    }

    private void readOn(Revision at) {
        int missing = scan.count() - found.size();
        if (missing > 0 && prefixes.hasNext()) {
            request.read(new Read.ScanDatabase(request.session().database(),
                    new Read.Scan(prefixes.next(), scan.after(), missing)), this);
        } else {
            done.accept(new Outcome.Applied(new Result.TypedPage(found, types), at));
        }
    }

    @Override
    public void accept(Outcome outcome) {
        if (outcome instanceof Outcome.Applied(Result.TypedPage page, var at)) {
            found.addAll(page.keys());
            types.addAll(page.types());
            readOn(at);
        } else {
            done.accept(outcome);
        }
    }
}
