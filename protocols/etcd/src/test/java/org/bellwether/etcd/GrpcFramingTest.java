package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HexFormat;
import java.util.List;
import org.bellwether.etcd.proto.LeaseRequest;
import org.bellwether.etcd.proto.LeaseResponse;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.PutResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The messages of gRPC are independent of the frames of HTTP/2.
class GrpcFramingTest extends GrpcFixture {
    @Test
    void messageMayArriveOneByteAtATime() throws Exception {
        var value = "v".repeat(300);
        var request = PutRequest.newBuilder().setKey(Gateway.bytes("k/a"))
                .setValue(Gateway.bytes(value)).build();
        try (var stream = open("KV/Put")) {
            for (byte each : GrpcStream.encode(request))
                stream.send(new byte[]{each});
            stream.sendLast(new byte[0]);
            assertTrue(PutResponse.parseFrom(stream.next()).hasHeader());
            assertEquals("0", stream.status());
        }
        assertEquals("k/a=" + value, contents());
    }

    @Test
    void frameMayHaveSeveralMessages_alsoEmptyOnes() throws Exception {
        var empty = LeaseRequest.getDefaultInstance();
        try (var stream = open("Lease/LeaseKeepAlive")) {
            stream.sendLast(GrpcStream.encode(empty, empty.toBuilder().setID(5).build(), empty));
            for (int id : List.of(0, 5, 0))
                assertEquals(id, LeaseResponse.parseFrom(stream.next()).getID());
            assertEquals("0", stream.status());
        }
    }

    /// `0a036b2f61` is a request to put the key `k/a`.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                 | 13 the request is incomplete
            00 00000006 0a036b2f61             | 13 the request is incomplete
            00 00000005 0a036b2f61 00 00       | 13 the request is incomplete
            00 00000005 0a036b2f61 00 00000000 | 13 this method takes one request
            00 00000006 0a036b2f61 ff          | 13 the request is malformed
            01 00000005 0a036b2f61             | 12 compressed messages are not supported
            00 ffffffff 0a036b2f61             | 8 grpc: received message larger than max
            """)
    void malformedCallIsRefused_andWritesNothing(String hex, String expected) throws Exception {
        try (var stream = open("KV/Put")) {
            stream.sendLast(HexFormat.of().parseHex(hex.replace(" ", "")));
            var status = stream.status();
            assertTrue(status.startsWith(expected), status);
        }
        assertEquals("", contents());
    }

    @Test
    void unknownMethodIsNamedInPercentEncoding() throws Exception {
        try (var stream = open("KV/100%")) {
            stream.sendLast(GrpcStream.encode(NoFields.getDefaultInstance()));
            assertEquals("12 unknown method /etcdserverpb.KV/100%25", stream.status());
        }
    }
}
