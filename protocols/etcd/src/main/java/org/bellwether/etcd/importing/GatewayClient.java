package org.bellwether.etcd.importing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Message;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.client.connection.HttpClients;
import org.bellwether.etcd.proto.AuthenticateResponse;
import org.bellwether.etcd.proto.UserRequest;
import org.bellwether.etcd.rpc.JsonMessages;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.transfer.importing.ImportException;
import org.jspecify.annotations.Nullable;

/// Calls the JSON gateway of an etcd, or the etcd port of a cluster. After a failure, the next call goes
/// to the next of its servers.
public final class GatewayClient {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final List<Address> servers;
    private final String scheme;
    private final HttpClient http;
    private final List<UserRequest> accounts;
    private int current;
    private String token = "";

    /// A server has answered with an error.
    static final class Declined extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        Declined(String message) {
            super(message, null, false, false);
        }

        boolean is(RpcError.Known error) {
            return error.text().equals(getMessage());
        }
    }

    /// @param tls    null for none
    /// @param logins names and passwords, which are tried in turn
    public GatewayClient(List<Address> servers, @Nullable ClientTls tls,
            List<Map.Entry<String, String>> logins) {
        var builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT);
        this.servers = List.copyOf(servers);
        this.scheme = tls == null ? "http://" : "https://";
        this.http = HttpClients.build(tls == null ? builder : tls.configure(builder));
        this.accounts = logins.stream().map(login -> UserRequest.newBuilder()
                .setName(login.getKey()).setPassword(login.getValue()).build()).toList();
    }

    /// @param path     below `/v3/`
    /// @param response an empty one
    /// @throws UncheckedIOException if the call may succeed later
    /// @throws Declined              if it will not
    <M extends Message> M call(String path, Message request, M response) {
        try (var body = open(path, request)) {
            return JsonMessages.parse(new String(body.readAllBytes(), UTF_8), response);
        } catch (IOException broken) {
            throw failure(broken);
        } catch (RpcError garbled) {
            throw new Declined(servers.get(current) + " does not answer as etcd does");
        }
    }

    /// Returns the body of the response; see [#call].
    InputStream open(String path, Message request) {
        try {
            try {
                return post(path, request);
            } catch (Declined refused) {
                // Without a token, a gateway that asks for certificates acts with the permissions
                // of its own.
                boolean needsLogin = refused.is(RpcError.Known.NO_USER)
                        || refused.is(RpcError.Known.INVALID_TOKEN)
                        || refused.is(RpcError.Known.PERMISSION_DENIED) && token.isEmpty();
                if (accounts.isEmpty() || !needsLogin) throw refused;
                logIn();
                return post(path, request);
            }
        } catch (IOException broken) {
            throw failure(broken);
        }
    }

    private void logIn() throws IOException {
        token = "";
        for (var rest = accounts.iterator(); token.isEmpty();) {
            try (var body = post("auth/authenticate", rest.next())) {
                token = JsonMessages.parse(new String(body.readAllBytes(), UTF_8),
                        AuthenticateResponse.getDefaultInstance()).getToken();
                return;
            } catch (Declined refused) {
                if (!rest.hasNext()) throw refused;
            }
        }
    }

    UncheckedIOException failure(IOException broken) {
        var server = servers.get(current);
        current = (current + 1) % servers.size();
        return new UncheckedIOException(server + ": " + explained(ImportException.reasonOf(broken)),
                broken);
    }

    /// Replaces the texts of Java and etcd that do not say what to do.
    private static String explained(String why) {
        if (why.contains("PKIX"))
            return "its certificate is not trusted; name its CA with --source-ca";
        if (why.contains("bad_certificate") || why.contains("certificate_required"))
            return "it wants a certificate that it trusts; name one with --source-cert";
        if (why.contains("header parser received no bytes"))
            return "it closed the connection; if it has TLS, use etcds://, and perhaps --source-cert";
        if (why.contains("CommonName of client"))
            return "etcd with authentication accepts JSON only with a certificate that has no common name; use"
                    + " such a --source-cert, and the password of a user";
        return why;
    }

    private InputStream post(String path, Message request) throws IOException {
        var builder = HttpRequest
                .newBuilder(URI.create(scheme + servers.get(current) + "/v3/" + path))
                .timeout(TIMEOUT).header("Grpc-Metadata-hasleader", "true")
                .header("Accept", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JsonMessages.print(request)));
        if (!token.isEmpty()) builder.header("Authorization", token);
        try {
            var response = http.send(builder.build(), HttpResponse.BodyHandlers.ofInputStream());
            if (response.statusCode() == 200) return response.body();
            var why = messageIn(response);
            if (response.statusCode() > 501 || why.equals(RpcError.Known.TOO_MANY_REQUESTS.text()))
                throw new IOException(why);
            throw new Declined(explained(why));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new Declined("interrupted");
        }
    }

    private static String messageIn(HttpResponse<InputStream> response) throws IOException {
        try (var body = response.body()) {
            var text = new String(body.readNBytes(4096), UTF_8);
            var message = Pattern.compile("\"message\": ?\"((?:[^\"\\\\]|\\\\.)*+)\"")
                    .matcher(text);
            return message.find()
                    ? JsonMessages.unquoted(message.group(1))
                    : "status " + response.statusCode() + ", "
                            + text.lines().findFirst().orElse("");
        }
    }
}
