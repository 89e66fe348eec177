package org.bellwether.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.proto.WatchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The watches of one stream. A progress response shows that no further event is on its way.
class WatchSessionTest extends GrpcFixture {
    private GrpcStream stream;

    @BeforeEach
    void openStream() throws Exception {
        stream = open("Watch/Watch");
    }

    @AfterEach
    void closeStream() throws IOException {
        stream.close();
    }

    private void send(String request) throws IOException {
        stream.send(GrpcStream.encode(TextFormat.parse(request, WatchRequest.class)));
    }

    private WatchResponse next() throws Exception {
        return WatchResponse.parseFrom(stream.next());
    }

    private WatchResponse create(String fields) throws Exception {
        send("create_request { " + fields + " }");
        var response = next();
        assertTrue(response.getCreated(), response::toString);
        return response;
    }

    /// Requests the progress, and returns the events before it, each after the ID of its watch.
    private List<String> eventsThrough(long revision) throws Exception {
        send("progress_request {}");
        var events = new ArrayList<String>();
        var response = next();
        for (; response.getWatchId() >= 0; response = next()) {
            for (var event : response.getEventsList()) {
                events.add(response.getWatchId() + " " + event.getType() + " "
                        + textOf(event.getKv())
                        + (event.hasPrevKv() ? " after " + textOf(event.getPrevKv()) : ""));
            }
        }
        assertEquals(revision, response.getHeader().getRevision());
        return events;
    }

    @Test
    void watchContinuesFromTheHistoryWithEachChangeOnce() throws Exception {
        put("k/a", "1");
        create(PREFIX + "prev_kv: true start_revision: " + put("k/a", "2"));
        call("KV/DeleteRange", "key: 'k/a'");
        put("k/a", "3");

        assertEquals(List.of("0 PUT k/a=2 after k/a=1", "0 DELETE k/a= after k/a=2", "0 PUT k/a=3"),
                eventsThrough(put("k0", "outside")));
    }

    @ParameterizedTest
    @CsvSource({"NOPUT, 0 DELETE k/a=", "NODELETE, 0 PUT k/a=2"})
    void filterOmitsItsEvents(String filter, String expected) throws Exception {
        put("k/a", "1");
        create("key: 'k/a' filters: " + filter);
        put("k/a", "2");
        call("KV/DeleteRange", PREFIX);

        assertEquals(List.of(expected), eventsThrough(put("k/ab", "outside")));
    }

    @Test
    void cancelledOrRefusedWatchLeavesTheOthersRunning() throws Exception {
        create(PREFIX + "watch_id: 1");
        assertEquals(0, create(PREFIX).getWatchId());
        assertEquals(2, create("key: 'k/idle'").getWatchId());
        assertEquals("mvcc: duplicate watch ID provided on the WatchStream",
                create(PREFIX + "watch_id: 1").getCancelReason());
        assertEquals("mvcc: watcher range is empty",
                create("key: 'b' range_end: 'a'").getCancelReason());
        send("cancel_request { watch_id: 0 }");
        assertTrue(next().getCanceled());

        assertEquals(List.of("1 PUT k/a=1"), eventsThrough(put("k/a", "1")));
    }

    /// The client would resume the watch from the reported revision, and get earlier events.
    @Test
    void progressIsNotReportedBeforeTheStartOfAWatch() throws Exception {
        create(PREFIX + "start_revision: " + (put("k/a", "1") + 2));
        send("progress_request {}");
        // Requests are answered in order, so a progress response would precede this one.
        create("key: 'k/idle'");
        put("k/a", "2");

        assertEquals(List.of("0 PUT k/a=3"), eventsThrough(put("k/a", "3")));
    }
}
