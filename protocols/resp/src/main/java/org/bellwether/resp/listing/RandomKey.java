package org.bellwether.resp.listing;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.frontend.security.Access;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.session.DrawnKeys;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ScriptContext;
import org.bellwether.store.Listing;
import org.jspecify.annotations.Nullable;

/// `RANDOMKEY`, which returns the first of these:
///
/// 1. a key that an earlier call has [drawn][DrawnKeys], if it still exists;
/// 2. a key of the first page, if that has all keys that the client may read;
/// 3. a key that the [KeySampler] draws;
/// 4. a key of the first page, if the client's patterns exclude all that were drawn.
public final class RandomKey {
    private static final Read.Scan FIRST_PAGE = new Read.Scan(null, 256);

    private final RespRequest request;
    private final Access access;
    private final int database;
    private final DrawnKeys drawn;

    private RandomKey(RespRequest request) {
        this.request = request;
        this.access = request.session().access();
        this.database = request.session().database();
        this.drawn = request.session().server().cursors().drawnKeys();
    }

    public static void reply(RespRequest request) {
        request.setFormat((result, out) -> {
            var keys = ((Result.Page) result).keys();
            write(keys.isEmpty() ? null : keys.getFirst(), out);
        });
        new RandomKey(request).checkDrawnKey();
    }

    public static void reply(ScriptContext script, ReplyWriter out) {
        var drawn = script.cursors().drawnKeys();
        var key = drawn.take(script.database(), script.access(), System.nanoTime());
        if (key == null || !script.scan(new Read.Scan(key, null, 1)).keys().contains(key)) {
            var page = ReadableKeys.pageOf(script, FIRST_PAGE).keys();
            var keys = page.size() < FIRST_PAGE.count()
                    ? List.<Bytes>of()
                    : KeySampler.draw(script.access().readablePrefixes(Bytes.EMPTY),
                            scan -> script.scan(scan).keys(), ThreadLocalRandom.current());
            key = orOneOf(page,
                    drawn.replace(script.database(), script.access(), keys, System.nanoTime()));
        }
        write(key, out);
    }

    private static @Nullable Bytes orOneOf(List<Bytes> page, @Nullable Bytes drawnKey) {
        return drawnKey != null || page.isEmpty()
                ? drawnKey
                : page.get(ThreadLocalRandom.current().nextInt(page.size()));
    }

    private static void write(@Nullable Bytes key, ReplyWriter out) {
        if (key == null) {
            out.nullBulkString();
        } else {
            out.bulkString(key);
        }
    }

    private void checkDrawnKey() {
        var key = drawn.take(database, access, request.session().server().nowNanos());
        if (key == null) {
            readFirstPage();
            return;
        }
        request.read(CommandPlan.inDatabase(database, new Read.Count(List.of(key))), outcome -> {
            if (!(outcome instanceof Outcome.Applied(Result.Amount(var count), var at))) {
                request.accept(outcome);
            } else if (count > 0) {
                answer(key, at);
            } else {
                readFirstPage();
            }
        });
    }

    private void readFirstPage() {
        ReadablePage.read(request, FIRST_PAGE, outcome -> {
            if (!(outcome instanceof Outcome.Applied(Result.TypedPage(var page, var _), var at))) {
                request.accept(outcome);
            } else if (page.size() < FIRST_PAGE.count()) {
                choose(List.of(), page, at);
            } else {
                // The page has shown that this node is up to date.
                request.session().server().store().list(Bytes.EMPTY, Consistency.LOCAL,
                        KeyListing.LISTING_WAIT_MAX, listing -> draw(listing, page),
                        request.caller(request));
            }
        });
    }

    private void draw(Listing listing, List<Bytes> page) {
        var prefixes = access.readablePrefixes(Bytes.EMPTY);
        Consumer<Outcome> done = outcome -> {
            listing.close();
            if (outcome instanceof Outcome.Applied(Result.Page(var keys), var at)) {
                choose(keys, page, at);
            } else {
                request.accept(outcome);
            }
        };
        listing.scan(pages -> new Result.Page(KeySampler.draw(prefixes,
                scan -> pages.read(new Read.ScanDatabase(database, scan)).keys(),
                ThreadLocalRandom.current())), RespRequest.TIMEOUT, request.caller(done));
    }

    private void choose(List<Bytes> keys, List<Bytes> page, Revision at) {
        long nowNanos = request.session().server().nowNanos();
        answer(orOneOf(page, drawn.replace(database, access, keys, nowNanos)), at);
    }

    private void answer(@Nullable Bytes key, Revision at) {
        request.accept(
                new Outcome.Applied(new Result.Page(key == null ? List.of() : List.of(key)), at));
    }
}
