package org.bellwether.tests.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.HeaderOnly;
import org.bellwether.etcd.proto.KeyValueEvent;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.proto.WatchRequest;
import org.bellwether.etcd.rpc.JsonMessages;
import org.bellwether.frontend.json.JsonValues;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A real etcd and a node get the same random requests, and must give the same answers. Each
/// conversation ends with a watch over its changes.
@Timeout(1_800)
@Tag("integration")
class EtcdConversationsTest {
    private static final int REQUESTS = 25;
    private static final String LAST_KEY = "c";
    /// They name the server, or depend on the time.
    private static final Set<String> OWN_FIELDS = Set.of("cluster_id", "member_id", "raft_term",
            "details");

    @Test
    void answersAreEqual(@TempDir Path dir) throws Exception {
        long seed = Long.getLong("bellwether.seed", 1);
        int conversations = Integer.getInteger("bellwether.etcd.conversations", 40);
        System.out.println("EtcdConversationsTest has the seed " + seed);
        var requests = new RandomRequests(seed);
        try (var etcd = new RealEtcd(dir.resolve("etcd"));
                var node = new EtcdNodeInProcess(dir.resolve("node"))) {
            long revision = 1;
            for (int i = 0; i < conversations; i++) {
                long first = revision + 1;
                for (int j = 0; j < REQUESTS; j++)
                    revision = Math.max(revision,
                            compare(requests.next(revision), etcd.gateway, node.gateway));
                revision = etcd.gateway.put(LAST_KEY, "");
                assertEquals(revision, node.gateway.put(LAST_KEY, ""));
                var watch = requests.watch(first, Gateway.bytes(LAST_KEY));
                assertEquals(eventsOf(etcd.gateway, watch, revision),
                        eventsOf(node.gateway, watch, revision), watch::toString);
            }
            assertTrue(revision > 5L * conversations, "only " + revision + " writes");
        }
    }

    /// Returns the revision of the answer, or 0.
    private static long compare(RandomRequests.Request request, Gateway etcd, Gateway node) {
        var body = JsonMessages.print(request.message());
        var expected = etcd.post(request.path(), body);
        var actual = node.post(request.path(), body);
        if (maySeveralFail(body) && isRefusedLate(expected.body()) && isRefusedLate(actual.body()))
            return 0;
        var answer = comparable(expected.body(), request.path());
        assertEquals(expected.statusCode() + " " + answer,
                actual.statusCode() + " " + comparable(actual.body(), request.path()),
                request.path() + " " + body);
        return JsonMessages.parse(expected.body(), HeaderOnly.getDefaultInstance()).getHeader()
                .getRevision();
    }

    private static boolean maySeveralFail(String request) {
        return Pattern.compile("\"(lease|ignore_value|ignore_lease|revision)\"").matcher(request)
                .results()
                .count() > 1;
    }

    /// Whether the error depends on the stored keys. Each side may find another one of those first.
    private static boolean isRefusedLate(String answer) {
        return answer.contains("not found") || answer.contains("required revision");
    }

    private static Object comparable(String json, String path) {
        return comparable(JsonValues.parseObject(json.getBytes(UTF_8)), path, 0);
    }

    private static Object comparable(@Nullable Object value, String path, int depth) {
        if (value instanceof List<?> list) {
            var elements = list.stream().map(each -> comparable(each, path, depth + 1).toString());
            // etcd lists leases and their keys in any order.
            return (path.startsWith("lease/") ? elements.sorted() : elements).toList();
        }
        if (!(value instanceof Map<?, ?> fields)) return String.valueOf(value);
        var kept = new TreeMap<String, Object>();
        fields.forEach(
                (name, field) -> kept.put(name.toString(), comparable(field, path, depth + 1)));
        kept.keySet().removeAll(OWN_FIELDS);
        if (kept.containsKey("grantedTTL")) kept.remove("TTL");
        // Within a transaction, etcd's headers tell whether an earlier operation has written.
        if (path.equals("kv/txn") && depth > 0) kept.remove("header");
        return kept;
    }

    private static List<KeyValueEvent> eventsOf(Gateway server, WatchCreateRequest watch,
            long last) {
        var events = new ArrayList<KeyValueEvent>();
        try (var stream = server.watch(WatchRequest.newBuilder().setCreateRequest(watch).build())) {
            var responses = stream.iterator();
            assertTrue(responses.next().getCreated());
            while (events.isEmpty() || events.getLast().getKv().getModRevision() < last) {
                var response = responses.next();
                assertFalse(response.getCanceled(), response::toString);
                events.addAll(response.getEventsList());
            }
        }
        return events;
    }
}
