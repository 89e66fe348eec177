package org.bellwether.server.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Versioned;
import org.bellwether.server.http.exchange.JsonObject;
import org.jspecify.annotations.Nullable;

/// Builds the JSON of one page, as far as possible on the thread that reads the keys.
final class ListingPage {
    private final Request request;
    private final ByteArrayOutputStream json = new ByteArrayOutputStream(4096);
    private int keys;
    private @Nullable Bytes next;

    /// The parameters of a page.
    ///
    /// @param keysOnly whether to leave out the values
    record Request(Bytes prefix, int limit, boolean keysOnly) {}

    ListingPage(Request request, Revision revision) {
        this.request = request;
        json.writeBytes(("{\"revision\":" + revision + ",\"items\":[").getBytes(UTF_8));
    }

    /// Adds the next key.
    ///
    /// @return false if it does not belong to this page
    boolean add(Bytes key, Versioned value) {
        return add(key, () -> JsonObject.of(key, value, !request.keysOnly));
    }

    /// Like [#add], for a value that is too long for JSON.
    boolean addLong(Bytes key, Result.Described value) {
        return request.keysOnly
                ? add(key, value.history())
                : add(key, () -> JsonObject.ofLongValue(key, value));
    }

    private boolean add(Bytes key, Supplier<JsonObject> fields) {
        if (keys == request.limit) {
            next = key;
            return false;
        }
        byte[] item = fields.get().bytes();
        if (keys > 0 && json.size() + item.length > Limits.LISTING_PAGE_BYTES_MAX) {
            next = key;
            return false;
        }
        if (keys++ > 0) json.write(',');
        json.writeBytes(item);
        return true;
    }

    /// Returns the first key that was read, but does not fit into this page.
    @Nullable
    Bytes next() {
        return next;
    }

    /// @param cursor null on the last page
    byte[] finish(@Nullable ListingCursor cursor) {
        json.writeBytes((cursor == null ? "]}" : "],\"next\":\"" + cursor + "\"}").getBytes(UTF_8));
        return json.toByteArray();
    }
}
