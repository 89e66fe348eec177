package org.bellwether.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Ack;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.NodeState;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.bellwether.fields.RemoteRequest;
import org.bellwether.testing.RemoteSamples;

/// Sends requests of the Java client over one connection, each exactly once.
final class RemoteCaller implements AutoCloseable {
    /// All callers claim to be the same client.
    private static final UUID CLIENT = new UUID(3, 4);

    final NodeState node;
    private final RawClient connection;
    private final String login;
    private long number;

    /// @param user empty in an open cluster
    RemoteCaller(TestServer server, String user) throws Exception {
        connection = server.connect();
        login = user.isEmpty()
                ? "Accept: */*"
                : "Authorization: " + LoginHttpTest.basic(user, user + "-password");
        node = NodeState.decode(
                new FieldReader(bodyOf(connection.get(RemoteRequest.PATH, login).read())));
    }

    private static byte[] bodyOf(RawClient.Response response) {
        assertEquals(200, response.status(), response::body);
        return response.body().getBytes(ISO_8859_1);
    }

    byte[] encode(List<RemoteCall> calls) {
        return new RemoteRequest(node.cluster(), CLIENT, calls).encode();
    }

    RawClient post(byte[] body) throws IOException {
        return connection
                .request("POST", RemoteRequest.PATH, login, "Content-Length: " + body.length)
                .send(new String(body, ISO_8859_1));
    }

    RemoteReply receive() throws IOException {
        return RemoteReply.decode(bodyOf(connection.read()));
    }

    List<Outcome> perform(List<RemoteCall> calls) throws IOException {
        post(encode(calls));
        var outcomes = receive().outcomes();
        assertEquals(calls.size(), outcomes.size());
        return outcomes;
    }

    Outcome perform(RemoteCall call) throws IOException {
        return perform(List.of(call)).getFirst();
    }

    Outcome read(Read read) throws IOException {
        return perform(RemoteSamples.call(read, Consistency.LINEARIZABLE, 60_000));
    }

    Outcome write(Command command) throws IOException {
        return perform(callOf(command));
    }

    /// Gives the command the next number of slot 0 if it needs one.
    RemoteCall callOf(Command command) {
        return RemoteSamples.call(command, Ack.QUORUM,
                NumberedWrite.mayContain(command) ? numbering(++number) : null);
    }

    RemoteCall.Numbering numbering(long ofWrite) {
        return new RemoteCall.Numbering(0, ofWrite,
                node.elapsedMillis() + NumberedWrite.KEPT_MAX.toMillis() / 2);
    }

    Outcome settle(long ofWrite) throws IOException {
        return perform(new RemoteCall.OfWrite(ByteBuffer.allocate(0), 60_000, Ack.QUORUM,
                numbering(ofWrite)));
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
