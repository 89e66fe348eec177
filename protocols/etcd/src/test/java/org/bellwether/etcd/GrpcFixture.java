package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.bellwether.api.Command;
import org.bellwether.etcd.proto.DeleteRangeRequest;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.LeaseGrantRequest;
import org.bellwether.etcd.proto.LeaseRequest;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.PutResponse;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.proto.RevisionRequest;
import org.bellwether.etcd.proto.TxnRequest;
import org.bellwether.etcd.proto.TxnResponse;
import org.bellwether.node.EndlessScript;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Gives a test class one node, which has no keys before each test. Requests are written in the
/// text format of Protocol Buffers.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class GrpcFixture {
    /// The range of the keys that begin with `k/`.
    static final String PREFIX = "key: 'k/' range_end: 'k0' ";

    private static final Map<String, Class<? extends Message>> REQUESTS = Map.of(
            "KV/Range", RangeRequest.class,
            "KV/Put", PutRequest.class,
            "KV/DeleteRange", DeleteRangeRequest.class,
            "KV/Txn", TxnRequest.class,
            "KV/Compact", RevisionRequest.class,
            "Lease/LeaseGrant", LeaseGrantRequest.class,
            "Lease/LeaseRevoke", LeaseRequest.class,
            "Lease/LeaseTimeToLive", LeaseRequest.class,
            "Lease/LeaseLeases", NoFields.class);

    private EtcdCluster cluster;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        cluster = new EtcdCluster(dir, 1);
    }

    @BeforeEach
    void deleteKeys() throws Exception {
        call("KV/DeleteRange", PREFIX);
    }

    @AfterAll
    void stop() throws Exception {
        cluster.close();
    }

    EndlessScript occupyLeader() {
        return new EndlessScript(cluster.nodes.leader());
    }

    GrpcStream open(String method) throws Exception {
        return new GrpcStream(cluster.gateway().address(), method);
    }

    private GrpcStream begin(String method, String request) throws Exception {
        var message = TextFormat.parse(request, Objects.requireNonNull(REQUESTS.get(method)));
        var stream = open(method);
        stream.sendLast(GrpcStream.encode(message));
        return stream;
    }

    /// Returns the response of a call that must succeed.
    byte[] call(String method, String request) throws Exception {
        try (var stream = begin(method, request)) {
            var response = stream.next();
            assertEquals("0", stream.status());
            return response;
        }
    }

    /// Returns the status of a call that must fail.
    String errorOf(String method, String request) throws Exception {
        try (var stream = begin(method, request)) {
            return stream.status();
        }
    }

    /// Returns the revision of the write.
    long put(String key, String value) throws Exception {
        return PutResponse.parseFrom(call("KV/Put", "key: '%s' value: '%s'".formatted(key, value)))
                .getHeader().getRevision();
    }

    /// Writes as the client of another protocol does.
    void write(Command command) {
        cluster.write(command);
    }

    RangeResponse range(String request) throws Exception {
        return RangeResponse.parseFrom(call("KV/Range", request));
    }

    TxnResponse txn(String request) throws Exception {
        return TxnResponse.parseFrom(call("KV/Txn", request));
    }

    /// Returns the keys with the prefix, as in `k/a=1 k/b=2`.
    String contents() throws Exception {
        return textOf(range(PREFIX).getKvsList());
    }

    static String textOf(List<KeyValue> pairs) {
        return pairs.stream().map(GrpcFixture::textOf).collect(Collectors.joining(" "));
    }

    static String textOf(KeyValue pair) {
        return pair.getKey().toStringUtf8() + "=" + pair.getValue().toStringUtf8();
    }
}
