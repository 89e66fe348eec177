package org.bellwether.http.routes;

import io.netty.handler.codec.http.HttpMethod;
import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.bellwether.api.Condition;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Txn;
import org.bellwether.api.TxnRead;
import org.bellwether.contract.ListedHistory;
import org.bellwether.contract.StoreCatalog;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.Exchange;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.Options;
import org.bellwether.http.exchange.Parameters;
import org.bellwether.http.exchange.Preconditions;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.exchange.RouteAccess;
import org.bellwether.http.exchange.Routes;
import org.bellwether.http.exchange.Target;

/// Serves `/v1/txn`, and `/v1/batch`, which is a transaction with an operation in each line.
public final class TxnRoutes {
    /// The loop parses a body.
    public static final int BODY_BYTES_MAX = 4 * 1024 * 1024;
    private static final String TXN = "/v1/txn";
    private static final String BATCH = "/v1/batch";

    private final StoreCatalog store;

    public TxnRoutes(StoreCatalog store) {
        this.store = store;
    }

    public void addTo(Routes routes) {
        routes.addWithParameters(HttpMethod.POST, TXN, RouteAccess.STORE_DECIDES, this::txn)
                .addWithParameters(HttpMethod.POST, BATCH, RouteAccess.STORE_DECIDES, this::batch);
    }

    /// @param uri the target of a request
    public static boolean isItsPath(String uri) {
        int start = Target.pathStart(uri);
        return uri.startsWith(TXN, start) || uri.startsWith(BATCH, start);
    }

    private void txn(Exchange exchange) {
        var txn = TxnJson.parse(exchange.body());
        var parameters = new Parameters(exchange);
        if (txn.onlyReads() && !exchange.target().hasParameter("ack")) {
            read(WholeValues.ofRead(exchange, parameters), parameters, txn);
            return;
        }
        boolean hasWholeValues = parameters.flag(WholeValues.PARAMETER);
        var options = checked(exchange, Options.ofWrite(exchange, parameters, store.limits()));
        BiConsumer<Exchange, Duration> write = (it, timeout) -> it.write(txn, options.ack(),
                timeout, outcome -> it.answer(reply(outcome, branch -> TxnJson.of(txn, branch))));
        if (hasWholeValues)
            WholeValues.ofWrite(exchange, options.timeout(), write);
        else
            write.accept(exchange, options.timeout());
    }

    private void read(Exchange exchange, Parameters parameters, Txn txn) {
        var options = checked(exchange,
                parameters.remainingListOptions(exchange, store.limits()));
        var writes = exchange.writes();
        var read = new TxnRead(txn);
        writes.holdForRead(() -> ListedHistory.beginFor(exchange.store(), read,
                options.consistency(), options.timeout(),
                left -> exchange.store().read(read, options.consistency(), left, outcome -> {
                    var noMemory = exchange.memoryCheck().refusalOf(outcome.valueBytes());
                    exchange.answer(noMemory != null
                            ? noMemory
                            : reply(outcome, branch -> TxnJson.of(txn, branch))
                                    .withConsistency(options.consistency()));
                    writes.release();
                })));
    }

    private void batch(Exchange exchange) {
        var txn = TxnJson.parseLines(exchange.body());
        var options = checked(exchange,
                Options.ofWrite(exchange, new Parameters(exchange), store.limits()));
        exchange.write(txn, options.ack(), options.timeout(), outcome -> exchange.answer(reply(
                outcome, branch -> new JsonObject().with("operations", branch.results().size()))));
    }

    private static Options checked(Exchange exchange, Options options) {
        if (options.key() != null) throw BadRequest.of("this request takes no key");
        if (!Preconditions.ofWrite(exchange.headers()).equals(Condition.ALWAYS))
            throw BadRequest.of("the conditions of a transaction are in its field 'if'");
        return options;
    }

    private static Reply reply(Outcome outcome, Function<Result.Branch, JsonObject> render) {
        if (!(outcome instanceof Outcome.Applied(var result, var at)))
            return ProblemResponse.of(outcome);
        var json = render.apply((Result.Branch) result.unwrap()).with("revision", at.number());
        if (result instanceof Result.Replicated(var _, boolean all))
            json.with("acked", all ? "all" : "quorum");
        return json.reply().ofStoredData();
    }
}
