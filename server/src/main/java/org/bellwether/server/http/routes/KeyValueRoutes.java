package org.bellwether.server.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.AsciiString;
import java.util.Locale;
import java.util.regex.Pattern;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.ReadCaller;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Token;
import org.bellwether.api.Versioned;
import org.bellwether.server.http.exchange.BadRequest;
import org.bellwether.server.http.exchange.Exchange;
import org.bellwether.server.http.exchange.FieldList;
import org.bellwether.server.http.exchange.JsonObject;
import org.bellwether.server.http.exchange.Options;
import org.bellwether.server.http.exchange.Preconditions;
import org.bellwether.server.http.exchange.ProblemResponse;
import org.bellwether.server.http.exchange.Reply;
import org.bellwether.server.http.exchange.RouteAccess;
import org.bellwether.server.http.exchange.Routes;
import org.bellwether.server.http.exchange.Target;
import org.jspecify.annotations.Nullable;

/// Serves `/v1/kv/{key}`, and `/v1/kv?key=` for keys that proxies would rewrite in a path. Without a key, `GET /v1/kv`
/// lists keys.
public final class KeyValueRoutes {
    private static final String PREFIX = "/v1/kv/";
    private static final String PATH_WITHOUT_KEY = "/v1/kv";

    private static final Pattern ZERO_WEIGHT = Pattern.compile("q=0(\\.0*)?");
    private static final AsciiString PREFER = AsciiString.cached("prefer");
    private static final AsciiString TOKEN = AsciiString.cached("KV-Token");
    private static final AsciiString ACKED = AsciiString.cached("KV-Acked");

    private final KeyValueStore store;

    private final ListingRoute listing;

    public KeyValueRoutes(KeyValueStore store, ListingRoute listing) {
        this.store = store;
        this.listing = listing;
    }

    public void addTo(Routes routes) {
        routes.addWithParameters(HttpMethod.GET, PREFIX, RouteAccess.STORE_DECIDES, this::get);
        addWrites(routes, PREFIX);
        routes.addWithParameters(HttpMethod.GET, PATH_WITHOUT_KEY, RouteAccess.STORE_DECIDES,
                this::getOrList);
        addWrites(routes, PATH_WITHOUT_KEY);
    }

    private void addWrites(Routes routes, String path) {
        routes.addWithParameters(HttpMethod.PUT, path, RouteAccess.STORE_DECIDES, this::put);
        routes.addWithParameters(HttpMethod.DELETE, path, RouteAccess.STORE_DECIDES, this::delete);
    }

    /// @param uri the target of a request
    public static boolean isPathOfKeys(String uri) {
        int start = Target.pathStart(uri);
        int end = start + PATH_WITHOUT_KEY.length();
        return uri.startsWith(PATH_WITHOUT_KEY, start)
                && (uri.length() == end || "/?".indexOf(uri.charAt(end)) >= 0);
    }

    private static Bytes key(Target target, Options options) {
        boolean inPath = target.path().length() > PREFIX.length();
        if (options.key() != null) {
            if (inPath) throw BadRequest.of("the key is given in the path and as a parameter");
            return options.key();
        }
        if (!inPath) throw BadRequest.of("the key is empty");
        return target.keyAfter(PREFIX);
    }

    // Reads.

    private void getOrList(Exchange exchange) {
        if (exchange.target().hasParameter("key")) {
            get(exchange);
        } else {
            listing.list(exchange);
        }
    }

    private void get(Exchange exchange) {
        var options = Options.ofGet(exchange, store.limits());
        var key = key(exchange.target(), options);
        boolean asJson = !options.raw() && wantsJson(exchange.headers());
        exchange.store().read(asJson ? new Read.Describe(key) : new Read.Get(key),
                options.consistency(), options.timeout(),
                new Reader(exchange, key, options.consistency(), asJson));
    }

    /// @param asJson whether the reply describes the key, instead of having only its value
    private record Reader(Exchange exchange, Bytes key, Consistency consistency,
            boolean asJson) implements ReadCaller {
        @Override
        public void accept(Outcome outcome) {
            exchange.answer(outcome instanceof Outcome.Applied(var result, var at)
                    ? reply(result, at).withConsistency(consistency)
                    : ProblemResponse.of(outcome));
        }

        /// Returns null, because some replies do not contain the value. Only after the read is it
        /// known whether the reply fits.
        @Override
        public @Nullable Outcome refusal() {
            return null;
        }

        @Override
        public boolean reserve(long bytes, Runnable reserved) {
            return exchange.memoryCheck().reserve(bytes, reserved);
        }

        @Override
        public Object connection() {
            return exchange.connection();
        }

        /// A condition counts only if the request would succeed without it (RFC 9110 §13.2.1).
        private Reply reply(Result result, Revision at) {
            var described = result instanceof Result.Described it ? it : null;
            if (described != null && !described.type().equals("string"))
                return ProblemResponse.of(new Outcome.Refused(Refusal.WRONG_TYPE));
            var found = result instanceof Result.Found(var value)
                    ? value
                    : described == null ? null : described.history();
            if (found == null) {
                return ProblemResponse.of(HttpResponseStatus.NOT_FOUND, "no_such_key",
                        "the key does not exist at revision " + at);
            }
            var tag = asJson
                    ? Preconditions.jsonTag(found.modified())
                    : Preconditions.tag(found.modified());
            int passed;
            try {
                passed = Preconditions.ofRead(exchange.headers(), found.modified(), tag);
            } catch (BadRequest bad) {
                return ProblemResponse.badRequest(bad.detail());
            }
            if (passed == Preconditions.FAILED) return ProblemResponse.conditionFailed(found);
            var noRoom = passed == Preconditions.NOT_MODIFIED
                    ? null
                    : exchange.memoryCheck().refusalOf(found.value().length());
            if (noRoom != null) return noRoom;
            var type = asJson ? Reply.JSON : HttpHeaderValues.APPLICATION_OCTET_STREAM;
            var reply = passed == Preconditions.NOT_MODIFIED
                    ? new Reply(HttpResponseStatus.NOT_MODIFIED)
                    : new Reply(HttpResponseStatus.OK, type, asJson
                            ? json(found, described).bytes()
                            : found.value().array());
            return reply.with(HttpHeaderNames.ETAG, tag)
                    .with(HttpHeaderNames.VARY, HttpHeaderNames.ACCEPT).ofStoredData();
        }

        /// @param described null unless the value is long
        private JsonObject json(Versioned found, Result.@Nullable Described described) {
            return described == null
                    ? JsonObject.of(key, found, true)
                    : JsonObject.ofLongValue(key, described);
        }
    }

    /// Whether the client names JSON. A client that accepts any type gets the value unchanged.
    private static boolean wantsJson(HttpHeaders headers) {
        var ranges = FieldList.of(headers, HttpHeaderNames.ACCEPT);
        if (ranges == null) return false;
        for (var range : ranges) {
            var parts = range.split(";", -1);
            if (Reply.JSON.contentEqualsIgnoreCase(parts[0].strip()) && !isRefused(parts))
                return true;
        }
        return false;
    }

    /// A weight of 0 means "not acceptable" (RFC 9110 §12.4.2).
    private static boolean isRefused(String[] mediaRange) {
        for (int i = 1; i < mediaRange.length; i++) {
            var parameter = mediaRange[i].strip().toLowerCase(Locale.ROOT);
            if (ZERO_WEIGHT.matcher(parameter).matches()) return true;
        }
        return false;
    }

    /// Only the first `return` preference counts (RFC 7240 §2). Values other than `minimal` ask for
    /// the default (§4.2).
    private static boolean prefersMinimal(HttpHeaders headers) {
        var preferences = FieldList.of(headers, PREFER);
        if (preferences == null) return false;
        for (var preference : preferences) {
            var value = preference.split(";", -1)[0].replace(" ", "").toLowerCase(Locale.ROOT);
            if (value.startsWith("return=")) return value.equals("return=minimal");
        }
        return false;
    }

    // Writes.

    private void put(Exchange exchange) {
        // A server that ignored this header would replace the whole value by a part (RFC 9110 §14.5).
        if (exchange.headers().contains(HttpHeaderNames.CONTENT_RANGE))
            throw BadRequest.of("a value is written as a whole, without Content-Range");
        var options = Options.ofPut(exchange, store.limits());
        var ttl = options.ttl();
        var put = new Command.Put(key(exchange.target(), options), exchange.body(),
                Preconditions.ofWrite(exchange.headers()),
                ttl == null ? Expiry.NEVER : new Expiry.In(ttl.toMillis()), false);
        write(exchange, put, options);
    }

    private void delete(Exchange exchange) {
        var options = Options.ofDelete(exchange, store.limits());
        var delete = new Command.Delete(key(exchange.target(), options),
                Preconditions.ofWrite(exchange.headers()));
        write(exchange, delete, options);
    }

    private void write(Exchange exchange, Command.Single command, Options options) {
        boolean minimal = prefersMinimal(exchange.headers());
        exchange.write(command, options.ack(), options.timeout(),
                outcome -> exchange.answer(switch (outcome) {
                    case Outcome.Applied(Result.Replicated(var result, boolean all), var at) ->
                        writeReply(result, at, minimal,
                                all ? ",\"acked\":\"all\"" : ",\"acked\":\"quorum\"")
                                .with(ACKED, all ? "all" : "quorum");
                    case Outcome.Applied(var result, var at) -> writeReply(result, at, minimal, "");
                    case Outcome.Accepted(var token) -> acceptedReply(token);
                    case Outcome.Refused(Refusal.ConditionFailed failed) when command.condition()
                            .equals(Preconditions.FOREIGN_TAG) ->
                        ProblemResponse.foreignTag(failed.current());
                    default -> ProblemResponse.of(outcome);
                }));
    }

    /// The result is not known yet, so there is no revision and no entity tag.
    private static Reply acceptedReply(Token token) {
        return new Reply(HttpResponseStatus.ACCEPTED, Reply.JSON,
                ("{\"token\":\"" + token + "\",\"acked\":\"leader\"}").getBytes(UTF_8))
                .with(TOKEN, token.toString());
    }

    /// @param more further JSON fields
    private static Reply writeReply(Result result, Revision at, boolean minimal, String more) {
        return switch (result) {
            case Result.Written(boolean created) -> {
                var replaced = minimal ? HttpResponseStatus.NO_CONTENT : HttpResponseStatus.OK;
                var status = created ? HttpResponseStatus.CREATED : replaced;
                yield (minimal
                        ? new Reply(status)
                        : body(status, at, "\"created\":" + created + more))
                        .with(HttpHeaderNames.ETAG, Preconditions.tag(at));
            }
            case Result.Deleted(boolean existed) ->
                body(HttpResponseStatus.OK, at, "\"deleted\":" + (existed ? 1 : 0) + more);
            default -> throw new IllegalStateException("unexpected result of a write: " + result);
        };
    }

    private static Reply body(HttpResponseStatus status, Revision at, String members) {
        return new Reply(status, Reply.JSON,
                ("{\"revision\":" + at + "," + members + "}").getBytes(UTF_8));
    }
}
