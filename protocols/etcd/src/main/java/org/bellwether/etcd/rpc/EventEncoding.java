package org.bellwether.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.WatchResponse;

/// Encodes the events of a [WatchResponse] without its other fields, so that watches can
/// [share][Rpc#sendShared] the bytes.
public enum EventEncoding {
    PROTOBUF, JSON;

    /// Returns the encoded events and more of them, without copying the former.
    public ByteString append(ByteString encoded, List<KeyValueEvent> more) {
        if (more.isEmpty()) return encoded;
        var response = WatchResponse.newBuilder().addAllEvents(more).build();
        return encoded.concat(switch (this) {
            case PROTOBUF -> UnsafeByteOperations.unsafeWrap(response.toByteArray());
            case JSON -> ByteString.copyFromUtf8(
                    (encoded.isEmpty() ? "" : ",") + JsonMessages.printElements(response));
        });
    }
}
