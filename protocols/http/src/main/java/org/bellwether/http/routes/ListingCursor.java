package org.bellwether.http.routes;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.UUID;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.http.exchange.BadRequest;

/// Where the next page of a listing starts. Clients get it as an opaque text.
///
/// @param node    the node that holds the listing
/// @param listing its number on that node
/// @param prefix  of all keys in the listing
/// @param from    first key of the page, or in reverse order the key above it; it starts with the prefix
public record ListingCursor(NodeId node, long listing, Bytes prefix, Bytes from) {
    private static final int FIXED_BYTES = 3 * Long.BYTES + Integer.BYTES;

    public static ListingCursor parse(String text) {
        try {
            var in = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            var node = new NodeId(new UUID(in.getLong(), in.getLong()));
            long listing = in.getLong();
            int prefixBytes = in.getInt();
            var from = new byte[in.remaining()];
            in.get(from);
            if (prefixBytes >= 0 && prefixBytes <= from.length) {
                return new ListingCursor(node, listing,
                        Bytes.wrap(Arrays.copyOf(from, prefixBytes)), Bytes.wrap(from));
            }
        } catch (IllegalArgumentException | BufferUnderflowException malformed) {
            // Continues to the error below.
        }
        throw BadRequest.of("the cursor is not one that a node has returned as 'next': '"
                + Bytes.utf8(text) + "'");
    }

    ListingCursor at(Bytes next) {
        return new ListingCursor(node, listing, prefix, next);
    }

    @Override
    public String toString() {
        byte[] bytes = ByteBuffer.allocate(FIXED_BYTES + from.length())
                .putLong(node.uuid().getMostSignificantBits())
                .putLong(node.uuid().getLeastSignificantBits())
                .putLong(listing).putInt(prefix.length()).put(from.array()).array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
