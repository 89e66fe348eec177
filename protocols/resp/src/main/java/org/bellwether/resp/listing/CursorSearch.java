package org.bellwether.resp.listing;

import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.session.Cursors;
import org.bellwether.resp.session.RespRequest;
import org.jspecify.annotations.Nullable;

/// Finds the key of a cursor that another node has created, so that a `SCAN` goes on after a failover. It reads one page of
/// keys per turn of the event loop, first after the latest cursor of this node, because some clients send each request of a
/// scan to another node.
public final class CursorSearch implements Consumer<Outcome> {
    private final RespRequest request;
    private final Bytes prefix;
    private final long cursor;
    private final Consumer<@Nullable Bytes> found;
    private final long startNanos;
    private boolean fromStart;

    private CursorSearch(RespRequest request, Bytes prefix, long cursor,
            Consumer<@Nullable Bytes> found) {
        this.request = request;
        this.prefix = prefix;
        this.cursor = cursor;
        this.found = found;
        this.startNanos = request.executionNanos();
    }

    /// Refuses the request if the search takes too long.
    ///
    /// @param prefix of all keys of the scan
    /// @param found  called with the key; with null if it was deleted, and the scan must begin again to miss no key
    public static void start(RespRequest request, Bytes prefix, long cursor,
            Consumer<@Nullable Bytes> found) {
        var search = new CursorSearch(request, prefix, cursor, found);
        var latest = request.session().server().cursors().latest(request.session().database());
        search.fromStart = latest == null;
        search.readPage(latest);
    }

    private void readPage(@Nullable Bytes after) {
        ReadablePage.read(request, new Read.Scan(prefix, after, Limits.SCAN_KEYS_MAX), this);
    }

    @Override
    public void accept(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(Result.TypedPage(var keys, var _), var _))) {
            request.accept(outcome);
            return;
        }
        for (var key : keys) {
            if (Cursors.of(key.array()) == cursor) {
                found.accept(key);
                return;
            }
        }
        boolean last = fromStart && keys.size() < Limits.SCAN_KEYS_MAX;
        if (last) {
            found.accept(null);
        } else if (!request.isWanted()
                || request.executionNanos() - startNanos > RespRequest.TIMEOUT.toNanos()) {
            request.refuse(new CommandError(
                    "ERR invalid cursor: it is from another node, and its key was not found"
                            + " in time; start again with 0"));
        } else {
            var next = fromStart ? keys.getLast() : null;
            fromStart = true;
            request.session().server().node().loop().execute(() -> readPage(next));
        }
    }
}
