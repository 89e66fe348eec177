package org.bellwether.http.routes;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Feed;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.FeedRead;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.contract.StoreCatalog;
import org.bellwether.frontend.security.Permission;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.Options;
import org.bellwether.http.exchange.Parameters;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.jspecify.annotations.Nullable;

/// Serves `/v1/feeds`. Administrators create and delete feeds. A user may see, read and acknowledge
/// those whose keys it may all read.
public final class FeedRoutes {
    private static final String PATH = "/v1/feeds";
    private static final String ONE = PATH + "/";
    private static final String CHANGES = "/changes";
    private static final String ACK = "/ack";

    private final StoreCatalog store;
    private final EventLoop loop;

    public FeedRoutes(StoreCatalog store, EventLoop loop) {
        this.store = store;
        this.loop = loop;
    }

    public void addTo(Routes routes) {
        var consumers = RouteAccess.STORE_DECIDES;
        routes.addWithParameters(HttpMethod.GET, PATH, consumers, this::list)
                .addWithParameters(HttpMethod.GET, ONE, consumers, this::get)
                .addWithParameters(HttpMethod.POST, ONE, consumers, this::acknowledge)
                .addWithParameters(HttpMethod.PUT, ONE, RouteAccess.ADMIN, this::create)
                .addWithParameters(HttpMethod.DELETE, ONE, RouteAccess.ADMIN, this::delete);
    }

    /// Returns null unless the path has a name and then this suffix.
    private static @Nullable String nameBefore(String suffix, Exchange exchange) {
        var rest = nameIn(exchange);
        return rest.endsWith(suffix) ? rest.substring(0, rest.length() - suffix.length()) : null;
    }

    private static String nameIn(Exchange exchange) {
        return exchange.target().path().substring(ONE.length());
    }

    private static List<Bytes> readableBy(Exchange exchange) {
        return exchange.store().access().prefixesWith(Permission.READ);
    }

    private static @Nullable HistoryPosition position(@Nullable String id) {
        return id == null ? null : WatchRoute.positionOf(id);
    }

    // Reads.

    /// @param found gets the feeds, and the revision of this node
    private void describe(Exchange exchange, Options options, @Nullable String name,
            BiConsumer<List<Feed>, Revision> found) {
        exchange.store().read(new FeedRead.Describe(name, readableBy(exchange)),
                options.consistency(), options.timeout(), outcome -> {
                    if (outcome instanceof Outcome.Applied(Result.Feeds(var feeds), var at))
                        found.accept(feeds, at);
                    else
                        exchange.answer(ProblemResponse.of(outcome));
                });
    }

    private Options optionsOf(Exchange exchange, Parameters parameters) {
        return parameters.remainingListOptions(exchange, store.limits());
    }

    private void list(Exchange exchange) {
        describe(exchange, optionsOf(exchange, new Parameters(exchange)), null,
                (feeds, _) -> exchange.answer(new JsonObject()
                        .with("feeds", feeds.stream().map(FeedRoutes::jsonOf).toList()).reply()));
    }

    private void get(Exchange exchange) {
        var consumed = nameBefore(CHANGES, exchange);
        if (consumed != null) {
            stream(exchange, consumed);
            return;
        }
        describe(exchange, optionsOf(exchange, new Parameters(exchange)), nameIn(exchange),
                (feeds, _) -> exchange.answer(jsonOf(feeds.getFirst()).reply()));
    }

    private static JsonObject jsonOf(Feed feed) {
        return new JsonObject().with("name", feed.name()).withAllBytes("prefixes", feed.prefixes())
                .with("max_bytes", feed.bytesMax()).with("position", feed.position())
                .with("needs_resync", feed.needsResync()).with("backlog_changes", feed.changes())
                .with("backlog_bytes", feed.bytes()).with("lag_ms", feed.lag().toMillis());
    }

    private void stream(Exchange asked, String name) {
        var parameters = new Parameters(asked);
        var given = position(parameters.optional("after"));
        var options = optionsOf(asked, parameters);
        var exchange = WholeValues.filling(asked, null);
        var format = new WatchFormat(exchange.accepts(WatchFormat.EVENT_STREAM), false,
                WatchFormat.ALL_TYPES);
        describe(exchange, options, name, (feeds, at) -> {
            var feed = feeds.getFirst();
            if (given != null && given.revision().compareTo(at) > 0) {
                exchange.answer(ProblemResponse.of(new Outcome.Refused(new Refusal.NotYet(at))));
                return;
            }
            var stream = new WatchStream(exchange, loop, format, format::changes);
            // Each read names the feed's own prefixes, so it checks the permission for just these.
            stream.begin(after -> new FeedRead.Next(name, after, feed.prefixes()),
                    given == null ? feed.position() : given, null);
            exchange.answer(stream.asReply());
        });
    }

    // Writes.

    private void create(Exchange exchange) {
        var body = BodyFields.parse(exchange.body().array(), "the body");
        var edit = body.end(new FeedEdit.Create(nameIn(exchange), body.allBytes("prefixes"),
                Objects.requireNonNullElse(body.number("max_bytes"), 0L)));
        write(exchange, new Parameters(exchange), edit);
    }

    private void delete(Exchange exchange) {
        write(exchange, new Parameters(exchange), new FeedEdit.Delete(nameIn(exchange)));
    }

    private void acknowledge(Exchange exchange) {
        var name = nameBefore(ACK, exchange);
        if (name == null)
            throw BadRequest.of("changes are acknowledged at " + ONE + "{name}" + ACK);
        var parameters = new Parameters(exchange);
        write(exchange, parameters, new FeedEdit.Acknowledge(name,
                WatchRoute.positionOf(parameters.required("id")), readableBy(exchange)));
    }

    private void write(Exchange exchange, Parameters parameters, FeedEdit edit) {
        exchange.store().write(edit, parameters.remainingOptions(store).timeout(), outcome -> {
            exchange.store().recordChange(edit, outcome);
            exchange.answer(outcome instanceof Outcome.Applied applied
                    ? replyTo(edit, applied)
                    : ProblemResponse.of(outcome));
        });
    }

    private static Reply replyTo(FeedEdit edit, Outcome.Applied applied) {
        var json = new JsonObject().with("revision", applied.at().number());
        return switch (applied.result()) {
            case Result.Written(boolean created) -> json.with("created", created).reply();
            case Result.Deleted(boolean existed) when !existed ->
                ProblemResponse.of(new Outcome.Refused(new Refusal.NoFeed(edit.name())));
            default -> json.reply();
        };
    }
}
