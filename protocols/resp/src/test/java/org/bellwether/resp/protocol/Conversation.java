package org.bellwether.resp.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Limits;
import org.bellwether.redis.toolkit.Arguments;

/// Feeds bytes to a parser and returns the results as text.
public final class Conversation {
    private final RequestParser parser;
    private final List<String> heard = new ArrayList<>();
    private boolean refused;

    public Conversation() {
        this(RequestLimits.of(Limits.DEFAULT));
    }

    public Conversation(RequestLimits limits) {
        parser = new RequestParser(limits);
    }

    public static List<String> of(String input) {
        return new Conversation().say(input).heard();
    }

    public Conversation say(String bytes) {
        return say(bytes.getBytes(ISO_8859_1));
    }

    public Conversation say(byte[] bytes) {
        // The bytes do not begin at index 0 of the array.
        var padded = new byte[bytes.length + 3];
        System.arraycopy(bytes, 0, padded, 2, bytes.length);
        return say(ByteBuffer.wrap(padded, 2, bytes.length).slice());
    }

    private Conversation say(ByteBuffer bytes) {
        while (true) {
            switch (parser.next(bytes)) {
                case ParseResult.Incomplete _ -> {
                    if (bytes.hasRemaining()) throw new AssertionError("bytes are left");
                    return this;
                }
                case ParseResult.Request(var arguments) -> heard.add(text(arguments));
                case ParseResult.TooLarge large ->
                    heard.add("%s: argument %d of %d bytes; %d, %d bytes"
                            .formatted(text(large.names()), large.largeArgument(),
                                    large.largeArgumentBytes(), large.count(), large.bytes()));
                case ParseResult.ProtocolError(var reply) -> {
                    refused = true;
                    heard.add("-" + reply);
                    return this;
                }
                case ParseResult.CrossProtocol(var name) -> {
                    refused = true;
                    heard.add("!" + name);
                    return this;
                }
            }
        }
    }

    /// Whether parsing has stopped after an error.
    public boolean isRefused() {
        return refused;
    }

    public List<String> heard() {
        return heard;
    }

    public RequestParser parser() {
        return parser;
    }

    private static String text(Arguments arguments) {
        var text = new StringBuilder();
        for (int i = 0; i < arguments.count(); i++) {
            text.append(i == 0 ? "" : "|").append(arguments.text(i));
        }
        return text.toString();
    }
}
