package org.bellwether.server.http.exchange;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.time.Duration;
import java.util.function.Consumer;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.server.connections.ClientWrites;
import org.bellwether.server.security.UserStore;

/// A complete request, and the receiver of its reply. [#reply] is called once, on the event loop.
///
/// @param connection  identifies the connection of the request
/// @param store       as the user of the request may use it
/// @param writes      performs writes of keys
/// @param memoryCheck called before a large reply is built
public record Exchange(Object connection, UserStore store, ClientWrites writes, HttpRequest head,
        Target target, Bytes body,
        ReplyMemory memoryCheck,
        Consumer<Reply> reply) {
    public HttpMethod method() {
        return head.method();
    }

    public HttpHeaders headers() {
        return head.headers();
    }

    /// Writes keys, after earlier writes of the same connection.
    public void write(Command command, Ack ack, Duration timeout, Consumer<? super Outcome> done) {
        var refusal = store.refusalOf(command);
        if (refusal == null) {
            writes.write(command, ack, timeout, done);
        } else {
            done.accept(new Outcome.Refused(refusal));
        }
    }

    public void answer(Reply with) {
        reply.accept(with);
    }
}
