package org.bellwether.http.exchange;

import java.util.HexFormat;
import org.bellwether.api.Bytes;
import org.bellwether.api.Traits;

/// The ID of a lease as text: hexadecimal, because JavaScript would round the number.
public final class LeaseIds {
    private LeaseIds() {}

    public static String format(long id) {
        return HexFormat.of().toHexDigits(id);
    }

    public static long parse(String text) {
        long id = text.matches("[0-9a-fA-F]{1,16}") ? HexFormat.fromHexDigitsToLong(text) : 0;
        if (id != Traits.NO_LEASE) return id;
        throw BadRequest.of("a lease is named by the `id` that POST /v1/leases has returned, got '"
                + Bytes.utf8(text) + "'");
    }
}
