package org.bellwether.etcd.importing;

import java.util.ArrayDeque;
import java.util.Deque;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// Reads all keys of an etcd in their order, in pages of a few MiB.
final class KeyCursor {
    private static final int PAGE_BYTES = 4 * 1024 * 1024;
    private static final int PAGE_KEYS_MAX = 20_000;

    private final GatewayClient client;
    private final RangeRequest.Builder request = RangeRequest.newBuilder().setKey(EtcdTerms.NO_END)
            .setRangeEnd(EtcdTerms.NO_END).setLimit(16);
    private final Deque<KeyValue> page = new ArrayDeque<>();
    private boolean hasMore = true;
    private long total = -1;

    /// @param revision 0 to read each page at the newest one
    KeyCursor(GatewayClient client, long revision) {
        this.client = client;
        request.setRevision(revision);
    }

    /// Returns the next key; null at the end.
    @Nullable
    KeyValue peek() {
        if (page.isEmpty() && hasMore) read();
        return page.peekFirst();
    }

    void skip() {
        page.removeFirst();
    }

    /// Returns the number of all keys, after the first [#peek].
    long total() {
        return total;
    }

    private void read() {
        var response = client.call("kv/range", request.build(), RangeResponse.getDefaultInstance());
        if (total < 0) total = response.getCount();
        page.addAll(response.getKvsList());
        hasMore = response.getMore();
        if (!hasMore) return;
        long fitting = (long) PAGE_BYTES * page.size() / response.getSerializedSize();
        request.setKey(page.getLast().getKey().concat(EtcdTerms.NO_END))
                .setLimit(Math.clamp(fitting, 1, Math.min(PAGE_KEYS_MAX, 4 * request.getLimit())));
    }
}
