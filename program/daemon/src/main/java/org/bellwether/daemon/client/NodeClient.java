package org.bellwether.daemon.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ForeignCertificateException;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;

/// Sends HTTP requests to the given nodes in turn, until one answers.
///
/// Reads and other repeatable requests may be sent to several nodes. A write is sent to the next node only if the one
/// before certainly did nothing: the connection was refused, or the node answered 503. Otherwise the outcome is *unknown*.
///
/// Every answer of a node has the header [NodeHttp#NODE_HEADER]. An answer without it comes from a proxy or another program. Whatever
/// its status is, it does not prove that a write was applied.
public final class NodeClient {
    private static final Duration GRACE = Duration.ofSeconds(2);
    /// A node with a busy disk may pause while it streams a backup.
    private static final Duration STREAM_MIN = Duration.ofSeconds(30);
    private static final String DOUBT = "; the write may or may not have happened";
    private static final String KEYS = "/v1/kv/";
    private static final int REFUSAL_BYTES_MAX = 1 << 16;
    private static final String LISTING = "/v1/kv?";
    /// No other node would answer a watch or a feed differently.
    private static final List<String> SAME_ON_ALL_NODES = List.of("/v1/watch", "/v1/feeds/");
    /// Asks for values of any size. A node of the previous release is asked again without it, so the
    /// caller must still expect `value_bytes` in place of a value.
    public static final String WHOLE_VALUES = "&whole_values";
    private static final int NOTHING_HAPPENED = 503;
    private static final int TIMED_OUT = 408;
    /// Added to the error if a node's certificate is not trusted.
    public static final String CA_ADVICE = "; --ca FILE names the cluster's ca.pem";

    private final List<Address> nodes;
    private final Duration timeout;
    private final Duration streamTimeout;
    /// Added to the error if no node answers.
    private final Supplier<String> hint;
    private final AuthenticatedHttp http;

    /// Creates a client for nodes of an open cluster.
    ///
    /// @param timeout limit for a whole answer, or for the start of a stream
    public NodeClient(List<Address> nodes, Duration timeout) {
        this(nodes, timeout, Credentials.NONE);
    }

    public NodeClient(List<Address> nodes, Duration timeout, Credentials credentials) {
        this(nodes, timeout, credentials, () -> "");
    }

    /// @param hint added to the error if no node answers
    public NodeClient(List<Address> nodes, Duration timeout, Credentials credentials,
            Supplier<String> hint) {
        this(nodes, timeout, AuthenticatedHttp.forNodes(nodes, credentials, timeout.plus(GRACE)),
                hint);
    }

    /// Returns a client that goes on to the next node after twice the timeout, however short that is.
    public static NodeClient impatient(List<Address> nodes, Duration timeout,
            Credentials credentials) {
        return new NodeClient(nodes, timeout,
                new AuthenticatedHttp(credentials, timeout.multipliedBy(2)), () -> "");
    }

    private NodeClient(List<Address> nodes, Duration timeout, AuthenticatedHttp http,
            Supplier<String> hint) {
        this.nodes = List.copyOf(nodes);
        this.timeout = timeout;
        this.streamTimeout = timeout.compareTo(STREAM_MIN) < 0 ? STREAM_MIN : timeout;
        this.hint = hint;
        this.http = http;
    }

    /// @param streamTimeout how long a stream may pause
    NodeClient(List<Address> nodes, Duration timeout, Duration streamTimeout) {
        this.nodes = List.copyOf(nodes);
        this.timeout = timeout;
        this.streamTimeout = streamTimeout;
        this.hint = () -> "";
        this.http = new AuthenticatedHttp(Credentials.NONE, timeout.plus(GRACE));
    }

    /// Returns a client that shares the connections of this one, and asks only that node.
    public NodeClient only(Address node) {
        return only(List.of(node));
    }

    public NodeClient only(List<Address> others) {
        return new NodeClient(others, timeout, http, hint);
    }

    /// Returns a client that asks this node before the others.
    public NodeClient preferring(Address node) {
        var all = new LinkedHashSet<>(List.of(node));
        all.addAll(nodes);
        return only(List.copyOf(all));
    }

    /// The answer of a node, or of another program at its address.
    public record Answer(Address node, int status, HttpHeaders headers, byte[] body) {
        public String text() {
            return new String(body, UTF_8);
        }

        public boolean isOfNode() {
            return headers.firstValue(NodeHttp.NODE_HEADER).isPresent()
                    || status == 401 && header("WWW-Authenticate").contains("realm=\"bellwether\"");
        }

        public String header(String name) {
            return headers.firstValue(name).orElse("");
        }
    }

    /// One request.
    ///
    /// @param target     path and query, percent-encoded
    /// @param repeatable whether sending it twice has the same effect as once, so that it may be retried at any node
    public record Call(String method, String target, Map<String, String> headers, byte[] body,
            boolean repeatable) {
        public Call(String method, String target, Map<String, String> headers, byte[] body) {
            this(method, target, headers, body, method.equals("GET") || method.equals("HEAD"));
        }

        public static Call get(String target) {
            return of("GET", target);
        }

        /// Without headers and body.
        public static Call of(String method, String target) {
            return new Call(method, target, Map.of(), new byte[0]);
        }

        /// @param fields of the JSON object in the body
        public static Call json(String method, String target, Map<String, ?> fields) {
            return new Call(method, target, Map.of("Content-Type", "application/json"),
                    NodeJson.write(fields).getBytes(UTF_8));
        }

        public Call withHeader(String name, String value) {
            var all = new HashMap<>(headers);
            all.put(name, value);
            return new Call(method, target, all, body, repeatable);
        }

        private Call without(String parameter) {
            return new Call(method, target.replace(parameter, ""), headers, body, repeatable);
        }

        public Call asRepeatable() {
            return new Call(method, target, headers, body, true);
        }

        boolean reads() {
            return method.equals("GET") || method.equals("HEAD");
        }
    }

    /// Returns the first answer of a node.
    ///
    /// @throws Failure if no node answers, or the outcome of a write is unknown
    public Answer ask(Call call) {
        var tried = new ArrayList<String>();
        var addresses = http.expand(nodes);
        boolean maybeDone = false;
        boolean isUntrusted = false;
        boolean isOfOtherCluster = false;
        for (int i = 0; i < addresses.size(); i++) {
            var node = addresses.get(i);
            boolean last = i == addresses.size() - 1;
            try {
                var answer = exchange(node, call);
                if (!answer.isOfNode()) {
                    if (!call.repeatable()) throw unexpectedAnswer(answer);
                    maybeDone |= !needsTls(answer);
                    isOfOtherCluster |= needsTls(answer);
                    tried.add(describeStranger(answer));
                } else if (answer.status() != NOTHING_HAPPENED || last) {
                    return answer;
                } else {
                    tried.add(node + ": " + ServerProblem.of(answer));
                }
            } catch (IOException broken) {
                boolean unreached = isUnreached(broken);
                if (!call.repeatable() && !unreached) {
                    throw new Failure(Exit.UNKNOWN, "outcome unknown: " + node + " "
                            + reason(broken) + DOUBT);
                }
                maybeDone |= !unreached;
                isUntrusted |= NodeHttp.isUntrusted(broken);
                isOfOtherCluster |= ForeignCertificateException.isCauseOf(broken)
                        || NodeHttp.isWithoutTls(broken);
                tried.add(node + " " + reason(broken));
            }
        }
        int code = isUntrusted || isOfOtherCluster ? Exit.USAGE : Exit.UNAVAILABLE;
        if (maybeDone && !call.reads()) code = Exit.UNKNOWN;
        var message = String.join("; ", tried) + hint.get();
        throw isOfOtherCluster
                ? new OtherClusterFailure(code, message)
                : new Failure(code, message);
    }

    /// Whether the connection failed, so that nothing was sent.
    private static boolean isUnreached(IOException broken) {
        return broken instanceof ConnectException || broken instanceof HttpConnectTimeoutException
                || NodeHttp.isUntrusted(broken) || NodeHttp.isWithoutTls(broken);
    }

    /// Describes why there is no answer. The messages of the HTTP client are about its parser.
    private static String reason(IOException broken) {
        if (NodeHttp.isWithoutTls(broken))
            return "does not use TLS, so it does not belong to this cluster; nothing was sent."
                    + " For an insecure cluster, use --node http://HOST:PORT without credentials";
        if (NodeHttp.isUntrusted(broken))
            return "cannot prove that it belongs to this cluster: " + broken.getMessage()
                    + CA_ADVICE;
        if (broken instanceof HttpConnectTimeoutException) return "cannot be reached in time";
        if (isUnreached(broken)) return "cannot be reached";
        if (broken instanceof HttpTimeoutException) return "did not answer in time";
        String why = String.valueOf(broken.getMessage());
        if (broken instanceof ProtocolException || why.contains("Invalid status line"))
            return "does not speak HTTP (is this the HTTP address of a node?)";
        boolean closed = why.contains("received no bytes") || why.contains("reset")
                || broken instanceof EOFException;
        return closed
                ? "closed the connection without an answer (is this the HTTP address of a node?)"
                : "did not answer: " + why;
    }

    /// Another program answered a write. With status 3xx or 4xx, HTTP guarantees that nothing was done, except with 408:
    /// a proxy that timed out may have passed the write on.
    private static Failure unexpectedAnswer(Answer answer) {
        String message = describeStranger(answer);
        boolean refused = answer.status() / 100 == 3
                || answer.status() / 100 == 4 && answer.status() != TIMED_OUT;
        return refused
                ? new Failure(Exit.USAGE, message)
                : new Failure(Exit.UNKNOWN, "outcome unknown: " + message + DOUBT);
    }

    private static boolean needsTls(Answer answer) {
        return NodeHttp.needsTls(answer.status(), answer.text());
    }

    private static String describeStranger(Answer answer) {
        return answer.node() + (needsTls(answer)
                ? " takes TLS only" + Credentials.ADVICE
                : " gave HTTP " + answer.status()
                        + ", which is not the answer of a Bellwether node");
    }

    /// An answer whose body is read while it arrives.
    public record Stream(Address node, HttpHeaders headers, InputStream body) {
        public long number(String header) {
            return headers.firstValueAsLong(header).orElse(0);
        }
    }

    /// Like [#ask], for a body that is too large for memory. It tries the next node until the first byte has arrived.
    public Stream open(Call call) {
        var tried = new ArrayList<String>();
        int code = Exit.UNAVAILABLE;
        boolean isListing = call.target().startsWith(LISTING);
        for (var node : http.expand(nodes)) {
            try {
                var request = HttpRequest.newBuilder();
                call.headers().forEach(request::header);
                var response = http.send(node, call.target(), request,
                        BodyHandlers.ofInputStream());
                var body = new StallTimeoutStream(response.body(), streamTimeout);
                boolean isOfNode = response.headers().firstValue(NodeHttp.NODE_HEADER).isPresent();
                if (response.statusCode() == 200 && isOfNode)
                    return new Stream(node, response.headers(), awaitFirstByte(body));
                try (body) {
                    var answer = new Answer(node, response.statusCode(), response.headers(),
                            body.readNBytes(REFUSAL_BYTES_MAX));
                    if (needsTls(answer) || ServerProblem.isAboutLogin(answer)) code = Exit.USAGE;
                    if (isOfNode && ServerProblem.isUnknownParameter(answer)) {
                        if (call.target().contains(WHOLE_VALUES))
                            return preferring(node).open(call.without(WHOLE_VALUES));
                        tried.add(node + " runs an older release; use a node that is upgraded");
                        continue;
                    }
                    if (isOfNode && isListing && answer.status() != NOTHING_HAPPENED)
                        throw ServerProblem.failure(answer);
                    if (isOfNode && SAME_ON_ALL_NODES.stream().anyMatch(call.target()::startsWith)
                            && answer.status() != NOTHING_HAPPENED)
                        throw new Failure(List.of(404, 409, 410).contains(answer.status())
                                ? Exit.NO
                                : Exit.USAGE, ServerProblem.of(answer));
                    tried.add(answer.isOfNode()
                            ? node + ": " + ServerProblem.of(answer)
                            : describeStranger(answer));
                }
            } catch (IOException broken) {
                // Other streams are opened again and again, and outlive a node that is replaced.
                if (isListing && (NodeHttp.isUntrusted(broken)
                        || NodeHttp.isWithoutTls(broken)))
                    code = Exit.USAGE;
                tried.add(node + " " + reason(broken));
            }
        }
        throw new Failure(code, String.join("; ", tried) + hint.get());
    }

    /// Waits for the first byte, and returns the whole body.
    private static InputStream awaitFirstByte(InputStream body) throws IOException {
        try {
            var again = new PushbackInputStream(body, 1);
            int first = again.read();
            if (first >= 0) again.unread(first);
            return again;
        } catch (IOException broken) {
            body.close();
            throw broken;
        }
    }

    private Answer exchange(Address node, Call call) throws IOException {
        var request = HttpRequest.newBuilder();
        call.headers().forEach(request::header);
        request.method(call.method(),
                call.reads() ? BodyPublishers.noBody() : BodyPublishers.ofByteArray(call.body()));
        var response = http.send(node, call.target() + timeoutParameter(call), request,
                BodyHandlers.ofByteArray());
        return new Answer(node, response.statusCode(), response.headers(), response.body());
    }

    /// Sends our timeout, so that the node answers before we stop waiting.
    private String timeoutParameter(Call call) {
        String target = call.target();
        if (!target.startsWith(KEYS) && call.reads()) return "";
        return (target.indexOf('?') < 0 ? "?" : "&") + "timeout=" + timeout.toMillis() + "ms";
    }

    /// Returns the path of a key. Every byte except ASCII letters, digits and `-_~./` is percent-encoded, so that no proxy
    /// rewrites it.
    public static String pathOf(String key) {
        return KEYS + escape(key);
    }

    public static String escape(String key) {
        var path = new StringBuilder();
        for (byte each : key.getBytes(UTF_8)) {
            char c = (char) (each & 0xff);
            boolean plain = c < 0x80 && (Character.isLetterOrDigit(c) || "-_~./".indexOf(c) >= 0);
            if (plain) {
                path.append(c);
            } else {
                path.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        return path.toString();
    }
}
