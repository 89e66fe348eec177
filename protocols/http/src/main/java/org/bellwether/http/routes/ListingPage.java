package org.bellwether.http.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayOutputStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.http.exchange.JsonObject;
import org.bellwether.http.exchange.Reply;

/// The JSON of one page. It is built on the thread that reads the keys.
record ListingPage(byte[] json, boolean isLast) {
    /// @param cursor of any page of the listing
    static ListingPage of(RangeRead read, Revision revision, Result.Range page,
            ListingCursor cursor) {
        var json = new ByteArrayOutputStream(4096);
        json.writeBytes(("{\"revision\":" + revision + ",\"items\":[").getBytes(UTF_8));
        var rest = page.rest();
        var next = rest == null ? null : read.isReverse() ? rest.to() : rest.from();
        var groups = page.groups();
        int count = 0;
        for (var item : page.items()) {
            var fields = JsonObject.of(item, read.shows() == RangeRead.Shows.VALUES).bytes();
            // Escapes can make a value six times as long.
            if (count > 0 && json.size() + fields.length > Limits.LISTING_PAGE_BYTES_MAX) {
                next = read.isReverse() ? KeyRange.after(item.key()) : item.key();
                groups = groups.stream()
                        .filter(group -> group.compareTo(item.key()) < 0 != read.isReverse())
                        .toList();
                break;
            }
            if (count++ > 0) json.write(',');
            json.writeBytes(fields);
        }
        var end = new JsonObject().withPresent("prefixes", read.grouping() == null
                ? null
                : groups.stream().map(ListingPage::groupOf).toList())
                .withPresent("next", next == null ? null : cursor.at(next)).bytes();
        json.writeBytes((end.length > 2 ? "]," : "]").getBytes(UTF_8));
        json.write(end, 1, end.length - 1);
        return new ListingPage(json.toByteArray(), next == null);
    }

    static JsonObject groupOf(Bytes prefix) {
        return new JsonObject().withBytes("prefix", prefix);
    }

    Reply reply() {
        return new Reply(HttpResponseStatus.OK, Reply.JSON, json).ofStoredData();
    }
}
