package org.bellwether.http;

import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.InvalidChunkExtensionException;
import io.netty.handler.codec.http.InvalidChunkTerminationException;
import io.netty.handler.codec.http.InvalidLineSeparatorException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import org.bellwether.api.AsciiNumbers;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.fields.RemoteRequest;
import org.bellwether.http.exchange.BadRequest;
import org.bellwether.http.exchange.ProblemResponse;
import org.bellwether.http.exchange.Reply;
import org.bellwether.http.remote.RemoteRoute;
import org.bellwether.http.routes.KeyValueRoutes;
import org.bellwether.http.routes.TxnRoutes;
import org.jspecify.annotations.Nullable;

/// Refuses requests whose end is ambiguous, and closes the connection.
///
/// If a proxy and this server disagree on where a request ends, an attacker can hide a request
/// within another one (request smuggling). The decoder accepts some requests that can be read in
/// two ways; they are refused here.
final class Framing {
    /// Allowed beside letters and digits: the unreserved marks, the sub-delims and
    /// percent-encoding.
    private static final String HOST_PUNCTUATION = "-._~!$&'()*+,;=%";

    private Framing() {}

    /// Returns an error if the following bytes on the connection cannot be understood, else null.
    static @Nullable Reply refusal(HttpRequest request, Limits limits) {
        if (request.decoderResult().isFailure()) {
            return unreadableHead(request, limits);
        }
        var version = request.protocolVersion();
        if (version.majorVersion() != 1) {
            return ProblemResponse.of(HttpResponseStatus.HTTP_VERSION_NOT_SUPPORTED,
                    "version_not_supported", "this server speaks HTTP/1.1");
        }
        var headers = request.headers();
        var fault = lengthError(request);
        if (fault == null) fault = hostError(request);
        if (fault != null) return ProblemResponse.badRequest(fault);
        if (headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            long announced = HttpUtil.getContentLength(request);
            var tooLarge = refusalOfBody(request, announced, limits);
            if (tooLarge != null) return tooLarge;
        } else if (needsLength(request)) {
            return ProblemResponse.of(HttpResponseStatus.LENGTH_REQUIRED, "length_required",
                    "a value in HTTP/1.0 needs a Content-Length, even if it is empty");
        }
        var expected = headers.get(HttpHeaderNames.EXPECT);
        if (expected != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expected)) {
            return ProblemResponse.of(HttpResponseStatus.EXPECTATION_FAILED, "expectation_failed",
                    "the only expectation here is 100-continue");
        }
        return null;
    }

    /// Explains, with the names of the headers, why the length of the body is ambiguous. Returns
    /// null if it is clear.
    private static @Nullable String lengthError(HttpRequest request) {
        var headers = request.headers();
        boolean chunks = headers.contains(HttpHeaderNames.TRANSFER_ENCODING);
        if (headers.contains(HttpHeaderNames.CONTENT_LENGTH)) {
            if (chunks)
                return "Content-Length and Transfer-Encoding are both given: only one can say where the body ends";
            var lengths = headers.getAll(HttpHeaderNames.CONTENT_LENGTH);
            if (lengths.size() > 1 || lengths.getFirst().indexOf(',') >= 0)
                return "Content-Length is given twice";
            if (!isLength(lengths.getFirst()))
                return "Content-Length is a number of bytes, got '" + Bytes.utf8(lengths.getFirst())
                        + "'";
        } else if (chunks) {
            if (request.protocolVersion().equals(HttpVersion.HTTP_1_0))
                return "HTTP/1.0 has no Transfer-Encoding";
            var encodings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
            if (encodings.size() != 1
                    || !HttpHeaderValues.CHUNKED.contentEqualsIgnoreCase(encodings.getFirst()))
                return "the only Transfer-Encoding here is chunked";
        }
        return null;
    }

    /// A request without a length has no body (RFC 9112 §6.3), and curl sends an empty `PUT` in this
    /// way. An old client of HTTP/1.0 may mean a body that lasts until the connection closes, so a
    /// value would silently become empty.
    private static boolean needsLength(HttpRequest request) {
        return request.protocolVersion().equals(HttpVersion.HTTP_1_0) && isPutOfValue(request);
    }

    private static boolean isLength(String text) {
        try {
            // Java accepts a sign, HTTP does not.
            return isDigit(text.charAt(0)) && AsciiNumbers.parseLong(text) >= 0;
        } catch (NumberFormatException | IndexOutOfBoundsException notANumber) {
            return false;
        }
    }

    /// Since HTTP/1.1 a request must have exactly one Host header (RFC 9112 §3.2).
    private static @Nullable String hostError(HttpRequest request) {
        var hosts = request.headers().valueStringIterator(HttpHeaderNames.HOST);
        boolean needed = !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
        if (!hosts.hasNext()) return needed ? "a request has one Host header" : null;
        var host = hosts.next();
        if (hosts.hasNext()) return "a request has one Host header";
        return isHost(host)
                ? null
                : "Host is a name or an address, with a port or without; got '" + Bytes.utf8(host)
                        + "'";
    }

    /// Checks the characters of `uri-host [ ":" port ]` (RFC 3986 §3.2.2); the host may be empty.
    /// This runs for every request, so it uses no regular expression.
    private static boolean isHost(String text) {
        int end = text.length();
        while (end > 0 && isDigit(text.charAt(end - 1)))
            end--;
        end = end > 0 && text.charAt(end - 1) == ':' ? end - 1 : text.length();
        boolean literal = end > 0 && text.charAt(0) == '[';
        if (literal && text.charAt(end - 1) != ']') return false;
        for (int i = literal ? 1 : 0; i < (literal ? end - 1 : end); i++) {
            char c = text.charAt(i);
            boolean allowed = isDigit(c) || 'a' <= (c | 0x20) && (c | 0x20) <= 'z'
                    || HOST_PUNCTUATION.indexOf(c) >= 0 || literal && c == ':';
            if (!allowed) return false;
        }
        return true;
    }

    private static boolean isDigit(char c) {
        return '0' <= c && c <= '9';
    }

    /// Returns an error if the body is too large, else null. Only a value, a transaction and a
    /// call of the Java client can be long.
    static @Nullable Reply refusalOfBody(HttpRequest request, long bodyBytes, Limits limits) {
        if (bodyBytes <= limits.valueBytesMax()) return null;
        int bytesMax = limits.valueBytesMax();
        if (isPutOfValue(request)) bytesMax = Limits.STRING_BYTES_MAX;
        if (TxnRoutes.isItsPath(request.uri())) bytesMax = TxnRoutes.BODY_BYTES_MAX;
        if (RemoteRoute.isItsPath(request.uri())) bytesMax = RemoteRequest.BYTES_MAX;
        return bodyBytes <= bytesMax
                ? null
                : ProblemResponse.overLimit(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
                        new Refusal.OverLimit(Subject.VALUE, bodyBytes, bytesMax, "bytes"));
    }

    private static boolean isPutOfValue(HttpRequest request) {
        return request.method().equals(HttpMethod.PUT)
                && KeyValueRoutes.isPathOfKeys(request.uri());
    }

    static Reply incompleteRequest() {
        return ProblemResponse.badRequest(
                "the connection ended before the request was complete; nothing was done");
    }

    /// Explains why the first line or a header could not be decoded.
    private static Reply unreadableHead(HttpRequest request, Limits limits) {
        return switch (request.decoderResult().cause()) {
            case TooLongHttpLineException _ -> ProblemResponse.overLimit(
                    HttpResponseStatus.REQUEST_URI_TOO_LONG, "key_too_large",
                    "the request line is over " + RequestDecoder.lineBytesMax(limits)
                            + " bytes; the limit of a key is " + limits.keyBytesMax() + " bytes",
                    limits.keyBytesMax());
            case TooLongHttpHeaderException _ -> headersTooLarge("the header block", limits);
            case PrematureChannelClosureException _ -> incompleteRequest();
            case InvalidLineSeparatorException _ -> notHttp("a line ends with CR LF");
            case BadRequest found -> request instanceof FullHttpRequest
                    ? notHttp(found.detail())
                    : ProblemResponse.badRequest(found.detail());
            case null, default -> {
                // For a first line that it cannot read, the decoder returns a complete request.
                if (request instanceof FullHttpRequest)
                    yield notHttp("it begins with a line like GET /v1/kv/key HTTP/1.1");
                var fault = lengthError(request);
                yield fault != null
                        ? ProblemResponse.badRequest(fault)
                        : notHttp(
                                "a header line is a name without spaces, a colon, and a value without control"
                                        + " characters");
            }
        };
    }

    /// Explains why a body, which was sent in chunks, could not be decoded.
    static Reply unreadableBody(@Nullable Throwable cause, Limits limits) {
        return switch (cause) {
            case TooLongHttpLineException _ -> ProblemResponse.badRequest(
                    "the line with a chunk's size is over the limit of "
                            + RequestDecoder.lineBytesMax(limits) + " bytes");
            case TooLongHttpHeaderException _ ->
                headersTooLarge("the block of trailers after the last chunk", limits);
            case PrematureChannelClosureException _ -> incompleteRequest();
            case NumberFormatException _ -> ProblemResponse.badRequest(
                    "a chunk begins with its size in hexadecimal digits, less than 80000000");
            case InvalidChunkExtensionException _ ->
                ProblemResponse.badRequest("the line with a chunk's size ends with CR LF");
            case InvalidChunkTerminationException _ ->
                ProblemResponse.badRequest(
                        "a chunk has the length that its size line gives, and ends with CR LF");
            case InvalidLineSeparatorException _ ->
                ProblemResponse.badRequest("a line ends with CR LF");
            case null, default ->
                ProblemResponse.badRequest("a trailer after the last chunk is malformed");
        };
    }

    private static Reply notHttp(String why) {
        return ProblemResponse
                .badRequest("this is not an HTTP request that this server reads: " + why);
    }

    private static Reply headersTooLarge(String what, Limits limits) {
        return ProblemResponse.overLimit(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
                "headers_too_large",
                what + " is over the limit of " + limits.httpHeaderBytesMax() + " bytes",
                limits.httpHeaderBytesMax());
    }
}
