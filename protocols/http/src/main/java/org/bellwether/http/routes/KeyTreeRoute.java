package org.bellwether.http.routes;

import io.netty.handler.codec.http.HttpMethod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.Options;
import org.bellwether.http.exchange.Parameters;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.bellwether.redis.glob.Glob;
import org.jspecify.annotations.Nullable;

/// Serves `GET /v1/keys`: the keys of all types in one database, as a directory shows its files. Unlike a
/// listing, its pages hold nothing in the node, and need not show one moment. With `match`, it lists only
/// the keys that match a pattern. As with Redis's `SCAN`, a page may then be empty although more follow.
public final class KeyTreeRoute {
    private static final int DEFAULT_LIMIT = 200;
    /// A group costs a scan of its own. A page that has used them all ends early.
    private static final int SCANS_MAX = 256;
    private static final int SEPARATORS_MAX = 8;
    private static final int KEYS_PER_SCAN = 32;
    /// Few keys of a group sort behind its name followed by so many bytes 255.
    private static final int GROUP_END_BYTES = 8;
    /// A page ends early after this much pattern matching, which takes a few milliseconds of the loop.
    private static final long MATCH_STEPS_MAX = 1 << 20;

    private final Exchange exchange;
    private final int database;
    private final @Nullable Glob pattern;
    private final Bytes prefix;
    private final Bytes separators;
    private final int limit;
    private final Options options;
    private final List<JsonObject> keys = new ArrayList<>();
    private final List<Bytes> groups = new ArrayList<>();
    private @Nullable Bytes after;
    private int scans;
    private long matchSteps;

    private KeyTreeRoute(Exchange exchange) {
        var parameters = new Parameters(exchange);
        this.exchange = exchange;
        this.database = parameters.number("database", 0, 0, Limits.DATABASES - 1);
        this.pattern = compile(parameters.bytes("match"));
        var given = Objects.requireNonNullElse(parameters.bytes("prefix"), Bytes.EMPTY);
        this.prefix = pattern != null && pattern.prefix().startsWith(given)
                ? pattern.prefix()
                : given;
        this.separators = Objects.requireNonNullElse(parameters.bytes("separators"), Bytes.EMPTY);
        if (separators.length() > SEPARATORS_MAX)
            throw BadRequest.of("separators has at most " + SEPARATORS_MAX + " bytes");
        if (pattern != null && !separators.isEmpty())
            throw BadRequest.of("use either match or separators");
        this.limit = parameters.number("limit", DEFAULT_LIMIT, 1, Limits.SCAN_KEYS_MAX);
        this.after = parameters.cursor();
        this.options = parameters.remainingListOptions(exchange, exchange.store().limits());
    }

    private static @Nullable Glob compile(@Nullable Bytes pattern) {
        if (pattern == null) return null;
        var glob = Glob.compile(pattern.array());
        if (glob == null)
            throw BadRequest.of("match has at most " + Glob.TOKENS_MAX + " characters");
        return glob;
    }

    public static void addTo(Routes routes) {
        routes.addWithParameters(HttpMethod.GET, "/v1/keys", RouteAccess.STORE_DECIDES,
                exchange -> new KeyTreeRoute(exchange).scan());
    }

    private void scan() {
        int count = separators.isEmpty() && pattern == null ? limit : KEYS_PER_SCAN;
        exchange.store().read(new Read.ScanDatabase(database, new Read.Scan(prefix, after, count)),
                scans++ == 0 ? options.consistency() : Consistency.LOCAL, options.timeout(),
                outcome -> {
                    if (outcome instanceof Outcome.Applied(Result.TypedPage page, var _))
                        take(page, page.keys().size() < count);
                    else
                        exchange.answer(ProblemResponse.of(outcome));
                });
    }

    private void take(Result.TypedPage page, boolean isLast) {
        for (int i = 0; i < page.keys().size(); i++) {
            var key = page.keys().get(i);
            if (matchSteps > MATCH_STEPS_MAX) {
                answer(after);
                return;
            }
            // No route can name the empty key, nor can a cursor.
            if (key.isEmpty() || !matches(key)) {
                after = key;
                continue;
            }
            var group = groupOf(key);
            var before = after;
            boolean isKnown = group != null && before != null && before.startsWith(group);
            if (!isKnown && keys.size() + groups.size() == limit) {
                answer(before);
                return;
            }
            if (group == null)
                keys.add(new JsonObject().withBytes("key", key).with("type", page.types().get(i)));
            else if (!isKnown) groups.add(group);
            after = group == null ? key : Collections.max(List.of(key, endOf(group)));
        }
        if (isLast || scans == SCANS_MAX)
            answer(isLast ? null : after);
        else
            scan();
    }

    private boolean matches(Bytes key) {
        if (pattern == null) return true;
        matchSteps += (long) key.length() * pattern.steps();
        return pattern.matches(key.array());
    }

    private @Nullable Bytes groupOf(Bytes key) {
        for (int i = prefix.length(); i < key.length(); i++) {
            for (byte separator : separators.array())
                if (key.array()[i] == separator)
                    return Bytes.wrap(Arrays.copyOf(key.array(), i + 1));
        }
        return null;
    }

    private Bytes endOf(Bytes group) {
        var end = Arrays.copyOf(group.array(),
                Math.min(group.length() + GROUP_END_BYTES,
                        exchange.store().limits().keyBytesMax()));
        Arrays.fill(end, group.length(), end.length, (byte) -1);
        return Bytes.wrap(end);
    }

    private void answer(@Nullable Bytes next) {
        exchange.answer(new JsonObject().with("keys", keys)
                .with("prefixes",
                        groups.stream().map(group -> new JsonObject().withBytes("prefix", group))
                                .toList())
                .withCursor(next).reply().ofStoredData());
    }
}
