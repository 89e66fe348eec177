package org.bellwether.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.api.Limits;
import org.bellwether.resp.protocol.ParseResult;
import org.bellwether.resp.protocol.RequestLimits;
import org.bellwether.resp.protocol.RequestParser;
import org.bellwether.tests.fuzz.FuzzTarget;

/// The parser of Redis requests, with the limits before or after a login. Its result must not depend on how the bytes
/// are split.
public final class RedisRequestTarget implements FuzzTarget {
    /// Inputs are short, so only limits like these are exceeded by bytes that arrive.
    private static final RequestLimits TINY = new RequestLimits(8, 16, 40, 64, false);
    private static final List<RequestLimits> LIMITS = List.of(RequestLimits.of(Limits.DEFAULT),
            RequestLimits.beforeAuth(), TINY);
    private static final String REFUSED = "refused";

    @Override
    public List<byte[]> examples() {
        return Stream.of("*1\r\n$4\r\nPING\r\n", "*0\r\n*-1\r\n*2\r\n$3\r\nGET\r\n$0\r\n\r\n",
                "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$20\r\n0123456789\r\n\0\u00ff456789\r\n",
                "*2\r\n$4\r\nAUTH\r\n$6\r\nsecret\r\n*2\r\n$3\r\nDEL\r\n$1\r\nk\r\n",
                "set k \"a\\x41\\n b\" ex 10\r\n", "get 'it\\'s'\n\r\nping\r\n")
                .map(text -> text.getBytes(ISO_8859_1)).toList();
    }

    @Override
    public List<String> words() {
        return List.of("\r\n", "\r", "\n", "*", "$", "*1\r\n", "$-1\r\n", "\"", "'", "\\", "\\x",
                " ", "\0", "POST ", "Host:", ":1\r\n", "*?\r\n");
    }

    /// Two bytes can be a whole request.
    @Override
    public long allocatedBytesMax(int inputBytes) {
        return 64 * 1024 + 600L * inputBytes;
    }

    @Override
    public boolean accepts(byte[] input) {
        var limits = LIMITS.get(input.length % LIMITS.size());
        var whole = parse(input, limits, input.length);
        assertEquals(whole, parse(input, limits, 1 + input.length % 13));
        return !whole.contains(REFUSED);
    }

    private static List<Object> parse(byte[] input, RequestLimits limits, int pieceBytes) {
        var parser = new RequestParser(limits);
        var results = new ArrayList<>();
        for (int at = 0; at < input.length; at += pieceBytes) {
            var piece = ByteBuffer.wrap(input, at, Math.min(pieceBytes, input.length - at));
            if (!feed(parser, piece.slice(), results)) {
                results.add(REFUSED);
                break;
            }
        }
        return results;
    }

    /// @return false after an error
    private static boolean feed(RequestParser parser, ByteBuffer piece, List<Object> results) {
        while (true) {
            switch (parser.next(piece)) {
                case ParseResult.Incomplete _ -> {
                    assertFalse(piece.hasRemaining());
                    return true;
                }
                case ParseResult.Request(var arguments) -> results.add(arguments.allBytes());
                case ParseResult.TooLarge large -> results.add(large.bytes());
                case ParseResult.ProtocolError _, ParseResult.CrossProtocol _ -> {
                    return false;
                }
            }
        }
    }
}
