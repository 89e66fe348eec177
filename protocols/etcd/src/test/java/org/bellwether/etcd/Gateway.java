package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.PutResponse;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.WatchLine;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.bellwether.etcd.rpc.JsonMessages;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.testing.TestHttp;

/// A client of the JSON gateway, which shows the answers as they are.
public final class Gateway implements AutoCloseable {
    public static final RangeRequest ALL = RangeRequest.newBuilder().setKey(EtcdTerms.NO_END)
            .setRangeEnd(EtcdTerms.NO_END).build();

    private static final int TIMEOUT_MILLIS = 60_000;

    private final TestHttp http = new TestHttp();
    private final Address address;

    public Gateway(Address address) {
        this.address = address;
    }

    public Address address() {
        return address;
    }

    public static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    public HttpRequest.Builder request(String path, String body) {
        return HttpRequest.newBuilder(URI.create("http://" + address + "/v3/" + path))
                .timeout(Duration.ofMillis(TIMEOUT_MILLIS))
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }

    public <T> HttpResponse<T> send(HttpRequest.Builder request, HttpResponse.BodyHandler<T> body) {
        var sent = request.build();
        try {
            return http.sendAsync(request, body)
                    .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException failed) {
            throw new CompletionException("no answer to " + sent, failed.getCause());
        }
    }

    public HttpResponse<String> post(String path, String body) {
        return send(request(path, body), HttpResponse.BodyHandlers.ofString());
    }

    public CompletableFuture<HttpResponse<String>> begin(String path, Message request) {
        return http.sendAsync(request(path, JsonMessages.print(request)),
                HttpResponse.BodyHandlers.ofString());
    }

    public <M extends Message> M call(String path, Message request, M type) {
        var response = post(path, JsonMessages.print(request));
        assertEquals(200, response.statusCode(), response::body);
        return JsonMessages.parse(response.body(), type);
    }

    public RangeResponse range(RangeRequest request) {
        return call("kv/range", request, RangeResponse.getDefaultInstance());
    }

    /// Returns the revision.
    public long put(String key, String value) {
        return call("kv/put",
                PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build(),
                PutResponse.getDefaultInstance()).getHeader().getRevision();
    }

    /// Returns the responses of one stream, which the caller closes.
    public Stream<WatchResponse> watch(WatchRequest... requests) {
        var body = Stream.of(requests).map(JsonMessages::print).collect(Collectors.joining("\n"));
        return send(request("watch", body), HttpResponse.BodyHandlers.ofLines()).body()
                .map(line -> JsonMessages.parse(line, WatchLine.getDefaultInstance()).getResult());
    }

    @Override
    public void close() {
        http.close();
    }
}
