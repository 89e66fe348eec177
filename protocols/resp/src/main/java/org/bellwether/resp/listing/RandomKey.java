package org.bellwether.resp.listing;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.Permission;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.session.DrawnKeys;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ScriptContext;
import org.jspecify.annotations.Nullable;

/// `RANDOMKEY`, which returns the first of these:
///
/// 1. a key that an earlier call has [drawn][DrawnKeys], if it still exists;
/// 2. a key that the [KeySampler] draws, if it still exists;
/// 3. one of the first keys that the client may read.
public final class RandomKey {
    private static final Read.Scan FIRST_PAGE = new Read.Scan(null, 8);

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
        new RandomKey(request).begin();
    }

    public static void reply(ScriptContext script, ReplyWriter out) {
        var drawn = script.cursors().drawnKeys();
        var key = drawn.take(script.database(), script.access(), System.nanoTime());
        if (key == null || !script.scan(new Read.Scan(key, null, 1)).keys().contains(key)) {
            var keys = sample(script.access(), (scan, goesOn) -> script.scan(scan, goesOn).keys());
            key = drawn.replace(script.database(), script.access(), keys, System.nanoTime());
        }
        write(key != null ? key : oneOf(ReadableKeys.pageOf(script, FIRST_PAGE).keys()), out);
    }

    private static List<Bytes> sample(Access access, KeySampler.Source source) {
        return new KeySampler(source, key -> access.allows(Permission.READ, key),
                ThreadLocalRandom.current()).draw(access.readablePrefixes(Bytes.EMPTY));
    }

    private static @Nullable Bytes oneOf(List<Bytes> page) {
        return page.isEmpty() ? null : page.get(ThreadLocalRandom.current().nextInt(page.size()));
    }

    private static void write(@Nullable Bytes key, ReplyWriter out) {
        if (key == null) {
            out.nullBulkString();
        } else {
            out.bulkString(key);
        }
    }

    private void begin() {
        answerIfPresent(drawn.take(database, access, nowNanos()), this::draw);
    }

    private long nowNanos() {
        return request.session().server().nowNanos();
    }

    private void answerIfPresent(@Nullable Bytes key, Runnable otherwise) {
        if (key == null) {
            otherwise.run();
            return;
        }
        request.read(CommandPlan.inDatabase(database, new Read.Count(List.of(key))), outcome -> {
            if (!(outcome instanceof Outcome.Applied(Result.Amount(var count), var at))) {
                request.accept(outcome);
            } else if (count > 0) {
                answer(key, at);
            } else {
                otherwise.run();
            }
        });
    }

    private void draw() {
        request.session().server().store().sampleKeys(
                pages -> new Result.Page(sample(access, (scan, goesOn) -> pages
                        .read(new Read.ScanDatabase(database, scan), goesOn).keys())),
                RespRequest.TIMEOUT, request.caller(this::onDrawn));
    }

    private void onDrawn(Outcome outcome) {
        if (outcome instanceof Outcome.Applied(Result.Page(var keys), var _)) {
            answerIfPresent(drawn.replace(database, access, keys, nowNanos()), this::readFirstPage);
        } else {
            request.accept(outcome);
        }
    }

    private void readFirstPage() {
        ReadablePage.read(request, FIRST_PAGE, outcome -> {
            if (outcome instanceof Outcome.Applied(Result.TypedPage(var page, var _), var at)) {
                answer(oneOf(page), at);
            } else {
                request.accept(outcome);
            }
        });
    }

    private void answer(@Nullable Bytes key, Revision at) {
        request.accept(
                new Outcome.Applied(new Result.Page(key == null ? List.of() : List.of(key)), at));
    }
}
