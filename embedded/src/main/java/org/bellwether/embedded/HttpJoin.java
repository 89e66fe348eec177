package org.bellwether.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLHandshakeException;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Command;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.SecurityRecord;
import org.bellwether.frontend.client.NodeHttp;
import org.bellwether.frontend.json.JsonValues;
import org.bellwether.frontend.security.JoinToken;
import org.bellwether.frontend.tls.ClientTls;
import org.jspecify.annotations.Nullable;

/// Asks a node in another process to add a new node to its cluster.
final class HttpJoin implements JoinRequest, AutoCloseable {
    /// Limit for an answer with its body. [#TIMEOUT] is that for its headers.
    private static final Duration ANSWER_MAX = TIMEOUT.multipliedBy(2);

    private final Address member;
    private final @Nullable JoinToken token;
    private final NodeHttp http;
    private SecurityRecord security = SecurityRecord.NONE;

    /// @param member where that node listens for HTTP clients
    /// @param token  null for an open cluster
    HttpJoin(Address member, @Nullable JoinToken token) {
        this.member = member;
        this.token = token;
        this.http = NodeHttp.of(token == null ? null : ClientTls.recognising(token.fingerprint()),
                TIMEOUT);
    }

    @Override
    public boolean isSecure() {
        return token != null;
    }

    @Override
    public SecurityRecord security() {
        return security;
    }

    @Override
    public Outcome send(Command.Join join) throws InterruptedException {
        try {
            var request = HttpRequest.newBuilder(http.uri(member, "/v1/cluster/join?nonce="
                    + join.nonce() + "&name=" + escape(join.name()) + "&peer=" + escape(join.peer())
                    + "&http=" + escape(join.http()))).timeout(TIMEOUT)
                    .POST(BodyPublishers.noBody());
            if (token != null) request.header("Authorization", token.authorization());
            return outcome(http.send(request.build(), BodyHandlers.ofString(), ANSWER_MAX));
        } catch (SSLHandshakeException untrusted) {
            return new Outcome.Refused(new Refusal.Conflict(
                    member + " is not a node of the cluster that issued the join token"));
        } catch (IOException failed) {
            return new Outcome.Overloaded(Busy.NO_LEADER,
                    "cannot reach the node at " + member + ": " + failed);
        } catch (RuntimeException garbled) {
            return new Outcome.Refused(new Refusal.Conflict(
                    "the answer from " + member + " is not that of a node: " + garbled));
        }
    }

    @Override
    public void close() {
        http.close();
    }

    private static String escape(Object text) {
        return URLEncoder.encode(text.toString(), UTF_8);
    }

    private Outcome outcome(HttpResponse<String> response) {
        if (token == null && response.body().contains("takes TLS only")) {
            return new Outcome.Refused(new Refusal.Conflict(
                    "the cluster is secure: set the token of `bell invite` with NodeConfig.token"));
        }
        var fields = JsonValues.parseObject(response.body().getBytes(UTF_8));
        if (fields.get("security_version") instanceof Number version) {
            security = new SecurityRecord(version.longValue(),
                    Bytes.wrap(Base64.getDecoder().decode(text(fields, "security_b64"))));
        }
        return switch (response.statusCode()) {
            case 200 -> new Outcome.Applied(joined(fields), Revision.NONE);
            case 503 -> new Outcome.Overloaded(Busy.NOT_READY, text(fields, "detail"));
            case 504 -> new Outcome.Unknown(text(fields, "detail"));
            default -> new Outcome.Refused(new Refusal.Conflict(text(fields, "detail")));
        };
    }

    private static Result.Joined joined(Map<?, ?> fields) {
        var members = new ArrayList<Member>();
        for (var each : (List<?>) required(fields, "members")) {
            var member = (Map<?, ?>) each;
            var addresses = (Map<?, ?>) required(member, "addresses");
            members.add(new Member(NodeId.parse(text(member, "id")), text(member, "name"),
                    (Boolean) required(member, "voter"), Address.parse(text(addresses, "peer")),
                    Address.parse(text(addresses, "http"))));
        }
        return new Result.Joined(NodeId.parse(text(fields, "node_id")),
                ClusterId.parse(text(fields, "cluster_id")),
                Bytes.wrap(Base64.getDecoder().decode(text(fields, "bootstrap_b64"))), members);
    }

    private static String text(Map<?, ?> fields, String name) {
        return (String) required(fields, name);
    }

    private static Object required(Map<?, ?> fields, String name) {
        var value = fields.get(name);
        if (value == null) throw new IllegalArgumentException("the field " + name + " is missing");
        return value;
    }
}
