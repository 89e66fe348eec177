package org.bellwether.server.http.routes;

import java.util.Base64;
import java.util.concurrent.TimeUnit;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyStatistics;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Limits;
import org.bellwether.server.http.exchange.BadRequest;
import org.bellwether.server.http.exchange.Exchange;
import org.bellwether.server.http.exchange.JsonObject;
import org.bellwether.server.http.exchange.Parameters;
import org.bellwether.server.http.exchange.ProblemResponse;
import org.bellwether.server.http.exchange.RouteAccess;
import org.bellwether.server.http.exchange.Routes;

/// `/v1/keys/largest` and `/v1/keys/busiest`, for `bell keys`.
public final class KeyStatisticsRoutes {
    private static final int DEFAULT_COUNT = 20;
    private static final int COUNT_MAX = 1_000;
    private static final int DEFAULT_SECONDS = 3;
    private static final int SECONDS_MAX = 30;
    private static final int OBSERVERS_MAX = 2;

    private final KeyValueStore store;
    private final ScheduledExecutorService loop;
    private int observers;

    public KeyStatisticsRoutes(KeyValueStore store, ScheduledExecutorService loop) {
        this.store = store;
        this.loop = loop;
    }

    public void addTo(Routes routes) {
        add(routes, "/v1/keys/largest", this::largest);
        add(routes, "/v1/keys/busiest", this::busiest);
    }

    private void add(Routes routes, String path, BiConsumer<Exchange, KeyStatistics> handler) {
        routes.addWithParameters(HttpMethod.GET, path, RouteAccess.ADMIN, exchange -> {
            var statistics = store.statistics();
            if (statistics == null)
                exchange.answer(ProblemResponse.notReady("this node has no figures about keys"));
            else
                handler.accept(exchange, statistics);
        });
    }

    private static int number(Parameters parameters, String name, int absent, int min, int max) {
        var text = parameters.optional(name);
        if (text == null) return absent;
        int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        if (number < min || number > max)
            throw BadRequest.of(name + " is a number from " + min + " to " + max);
        return number;
    }

    private void largest(Exchange exchange, KeyStatistics statistics) {
        var parameters = new Parameters(exchange);
        int database = number(parameters, "database", 0, 0, Limits.DATABASES - 1);
        int count = number(parameters, "limit", DEFAULT_COUNT, 1, COUNT_MAX);
        var cursor = Objects.requireNonNullElse(parameters.optional("cursor"), "");
        parameters.refuseRemaining();
        statistics.findLargest(database, keyIn(cursor), count, found -> {
            var next = found.next();
            exchange.answer(new JsonObject().with("compared", found.keys())
                    .with("keys", found.largest().stream().map(key -> describe(database, key.key())
                            .with("type", key.type()).with("bytes", key.bytes())).toList())
                    .withPresent("next", next == null
                            ? null
                            : Base64.getUrlEncoder().withoutPadding().encodeToString(next.array()))
                    .reply());
        }, why -> exchange.answer(ProblemResponse.busy(why)));
    }

    private static Bytes keyIn(String cursor) {
        try {
            return Bytes.wrap(Base64.getUrlDecoder().decode(cursor));
        } catch (IllegalArgumentException invalid) {
            throw BadRequest.of("cursor is the field `next` of an earlier response");
        }
    }

    private static JsonObject describe(int database, Bytes key) {
        return new JsonObject().with("database", database).withBytes("key", key);
    }

    private void busiest(Exchange exchange, KeyStatistics statistics) {
        var parameters = new Parameters(exchange);
        int seconds = number(parameters, "seconds", DEFAULT_SECONDS, 1, SECONDS_MAX);
        int count = number(parameters, "limit", DEFAULT_COUNT, 1, COUNT_MAX);
        parameters.refuseRemaining();
        if (observers == OBSERVERS_MAX) {
            exchange.answer(
                    ProblemResponse.busy(OBSERVERS_MAX + " counts of busy keys are running"));
            return;
        }
        var keys = new BusiestKeys();
        observers++;
        statistics.observe(keys);
        var _ = loop.schedule(() -> {
            observers--;
            statistics.stopObserving(keys);
            exchange.answer(new JsonObject().with("uses", keys.uses())
                    .with("keys", keys.top(count).stream()
                            .map(each -> describe(each.getKey().database(), each.getKey().name())
                                    .with("uses", each.getValue()))
                            .toList())
                    .reply());
        }, seconds, TimeUnit.SECONDS);
    }
}
