package org.bellwether.http.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Outcome;
import org.bellwether.frontend.connections.ClientWrites;
import org.bellwether.frontend.security.UserStore;
import org.jspecify.annotations.Nullable;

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
    public static final AsciiString IDEMPOTENCY_KEY = AsciiString.cached("Idempotency-Key");
    private static final int IDEMPOTENCY_KEY_CHARS_MAX = 255;
    private static final Pattern WEIGHT = Pattern.compile("(?i)q=([01](\\.[0-9]*)?)");

    public HttpMethod method() {
        return head.method();
    }

    public HttpHeaders headers() {
        return head.headers();
    }

    /// Writes keys, after earlier writes of the same connection, and only once for each `Idempotency-Key`.
    public void write(Command asked, Ack ack, Duration timeout, Consumer<? super Outcome> done) {
        var command = headers().contains(IDEMPOTENCY_KEY) ? once(asked) : asked;
        var refusal = store.refusalOf(command);
        if (refusal != null) {
            done.accept(new Outcome.Refused(refusal));
            return;
        }
        var check = store.leaseCheckOf(command);
        if (check == null) {
            writes.write(command, ack, timeout, done);
            return;
        }
        writes.hold();
        check.run(timeout, left -> {
            writes.write(command, ack, left, done);
            writes.release();
        }, refused -> {
            done.accept(refused);
            writes.release();
        });
    }

    private Command once(Command command) {
        if (command instanceof LeaseEdit.Renew || command instanceof LeaseEdit.Describe)
            return command;
        var keys = headers().getAll(IDEMPOTENCY_KEY);
        var key = keys.getFirst().strip();
        if (keys.size() > 1 || key.isEmpty() || key.length() > IDEMPOTENCY_KEY_CHARS_MAX) {
            throw BadRequest.of(IDEMPOTENCY_KEY + " is given once, and has 1 to "
                    + IDEMPOTENCY_KEY_CHARS_MAX + " characters");
        }
        return store.once(Bytes.wrap(key.getBytes(ISO_8859_1)), command);
    }

    /// Whether the client names a media type. A weight of 0 means "not acceptable" (RFC 9110 §12.4.2).
    public boolean accepts(AsciiString type) {
        return preferredOf(List.of(type)) != null;
    }

    /// Returns the type that the client names with the highest weight, or else first; null for none.
    public @Nullable AsciiString preferredOf(List<AsciiString> types) {
        var ranges = FieldList.of(headers(), HttpHeaderNames.ACCEPT);
        if (ranges == null) return null;
        AsciiString preferred = null;
        double highest = 0;
        for (var range : ranges) {
            var parts = List.of(range.split(";", -1));
            double weight = parts.stream().map(part -> WEIGHT.matcher(part.strip()))
                    .filter(Matcher::matches).mapToDouble(it -> Double.parseDouble(it.group(1)))
                    .min().orElse(1);
            for (var type : types) {
                if (weight > highest && type.contentEqualsIgnoreCase(parts.getFirst().strip())) {
                    preferred = type;
                    highest = weight;
                }
            }
        }
        return preferred;
    }

    /// Returns the same request, whose reply passes through a function.
    public Exchange mappingReply(UnaryOperator<Reply> change) {
        return new Exchange(connection, store, writes, head, target, body, memoryCheck,
                with -> answer(change.apply(with)));
    }

    public void answer(Reply with) {
        reply.accept(with);
    }
}
