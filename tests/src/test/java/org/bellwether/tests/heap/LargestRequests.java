package org.bellwether.tests.heap;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.bellwether.api.Limits;

/// The largest request of each kind that a cluster accepts. Writes delete their keys again, so that
/// tables in memory have room for the next one.
final class LargestRequests {
    private static final int MIB = 1 << 20;
    private static final byte[] NOTHING = {};
    private static final String SCRIPT = "local t = {} for i = 1, ARGV[2] do t[i] = ARGV[1] .. i end"
            + " for i = 1, #t do redis.call('rpush', KEYS[1], t[i]) end return t[1]";

    private final Limits limits;
    private final Random random;
    private final byte[] longest;
    private final byte[] page;
    private final int fields;

    LargestRequests(Limits limits, Random random) {
        this.limits = limits;
        this.random = random;
        this.longest = bytes(Limits.STRING_BYTES_MAX);
        this.page = bytes(MIB);
        this.fields = limits.batchCommandsMax();
    }

    /// They cannot be compressed.
    private byte[] bytes(int count) {
        var bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    static EncodedRequests redis(String name) {
        return new EncodedRequests(name, ConfinedNode.Port.RESP);
    }

    /// Stores the keys that reads use.
    EncodedRequests setUp() {
        var field = bytes(64);
        return redis("setup").command("SET", "long", longest).command("SET", "page", page)
                .command("SET", "w/page", page)
                .commandWith("HSET hash", fields, i -> List.of(i, field))
                .commandWith("SADD set", fields, List::of);
    }

    /// Returns requests that wait for replies or messages for ever.
    List<EncodedRequests> listeners() {
        return List.of(redis("worker").command("BLPOP", "jobs", 0),
                redis("subscriber").command("SUBSCRIBE", "news"),
                redis("tracking").command("HELLO", 3).command("CLIENT", "TRACKING", "ON", "BCAST"),
                new EncodedRequests("watch", ConfinedNode.Port.HTTP).http("GET /v1/watch?prefix=w/",
                        NOTHING));
    }

    List<EncodedRequests> all() {
        return Stream.of(strings(), collections(), otherProtocols()).flatMap(List::stream).toList();
    }

    private List<EncodedRequests> strings() {
        int pages = limits.requestBytesMax() / MIB - 1;
        int changed = Limits.CHANGED_BYTES_MAX / MIB - 2;
        // Each command of a transaction is a change of its own.
        int keys = Math.min(fields, limits.batchBytesMax() / 128) - 1_000;
        return List.of(
                redis("small SET and GET").command("SET", "a", "b").command("GET", "a")
                        .returning(1),
                redis("long SET").command("SET", "long", longest),
                redis("long GET").command("GET", "long").returning(longest.length),
                redis("MGET of pages").commandWith("MGET", 31, _ -> List.of("page"))
                        .returning(31 * MIB),
                redis("MSET of keys").commandWith("MSET", keys, i -> List.of("k" + i, i))
                        .commandWith("DEL", keys, i -> List.of("k" + i)),
                redis("MSET of pages").commandWith("MSET", pages, i -> List.of("p" + i, page))
                        .commandWith("DEL", pages, i -> List.of("p" + i)),
                redis("MULTI of expiring keys").transaction(
                        Math.min(keys, limits.argumentsMax() / 3),
                        i -> List.of("SETEX", "k" + i, 1, i)),
                redis("MULTI of edits")
                        .transaction(changed, i -> List.of("SETRANGE", "p" + i, MIB - 100, "x"))
                        .commandWith("DEL", changed, i -> List.of("p" + i)),
                redis("MULTI of copies")
                        .transaction(38, i -> List.of("COPY", "page", "p" + i, "REPLACE"))
                        .commandWith("DEL", 38, i -> List.of("p" + i)));
    }

    private List<EncodedRequests> collections() {
        var element = Arrays.copyOf(longest, limits.valueBytesMax());
        var field = bytes(limits.requestBytesMax() / fields - 32);
        return List.of(
                redis("long element").command("RPUSH", "list", element).command("LPOP", "list")
                        .returning(element.length),
                redis("long message").command("PUBLISH", "news", element),
                redis("HSET").commandWith("HSET h", fields, i -> List.of(1_000_000 + i, field))
                        .command("DEL", "h"),
                redis("ZUNIONSTORE").command("ZUNIONSTORE", "z", 1, "set").command("DEL", "z"),
                redis("HGETALL").command("HGETALL", "hash").returning(64L * fields),
                redis("SORT").command("SORT_RO", "set").returning(fields),
                redis("DUMP").command("DUMP", "hash").returning(fields),
                redis("script")
                        .command("EVAL", SCRIPT, 1, "s", bytes(100_000),
                                limits.batchBytesMax() / 105_000)
                        .command("DEL", "s").returning(100_000));
    }

    private List<EncodedRequests> otherProtocols() {
        var base64 = Base64.getEncoder();
        var key = "{\"key\":\"" + base64.encodeToString("w/page".getBytes(UTF_8));
        return List.of(
                new EncodedRequests("HTTP PUT", ConfinedNode.Port.HTTP)
                        .http("PUT /v1/kv/long?timeout=60s", longest),
                new EncodedRequests("HTTP GET", ConfinedNode.Port.HTTP)
                        .http("GET /v1/kv/long?timeout=60s", NOTHING).returning(longest.length),
                new EncodedRequests("backup", ConfinedNode.Port.HTTP)
                        .http("GET /v1/backup", NOTHING).returning(longest.length),
                new EncodedRequests("etcd put", ConfinedNode.Port.ETCD).http("POST /v3/kv/put",
                        (key + "\",\"value\":\"" + base64.encodeToString(page) + "\"}")
                                .getBytes(UTF_8)),
                new EncodedRequests("etcd range", ConfinedNode.Port.ETCD)
                        .http("POST /v3/kv/range", (key + "\"}").getBytes(UTF_8)).returning(MIB));
    }
}
