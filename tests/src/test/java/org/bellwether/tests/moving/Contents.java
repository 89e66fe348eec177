package org.bellwether.tests.moving;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/// Reads all keys of a server with the commands of their types, so that the tests do not rely on the
/// comparison that they test.
public final class Contents {
    private Contents() {}

    /// Sends a command, and returns its reply with texts for all strings.
    static @Nullable Object say(Jedis server, Object... words) {
        var arguments = Stream.of(words).skip(1).map(word -> word.toString().getBytes(ISO_8859_1))
                .toArray(byte[][]::new);
        return readable(
                server.sendCommand(() -> words[0].toString().getBytes(ISO_8859_1), arguments));
    }

    private static @Nullable Object readable(@Nullable Object reply) {
        if (reply instanceof byte[] bytes) return new String(bytes, ISO_8859_1);
        return reply instanceof List<?> list
                ? list.stream().map(Contents::readable).toList()
                : reply;
    }

    static List<?> list(Jedis server, Object... words) {
        return (List<?>) Objects.requireNonNull(say(server, words));
    }

    static boolean knows(Jedis server, String command) {
        return list(server, "COMMAND", "INFO", command).getFirst() != null;
    }

    /// Compares what the older of two servers can show.
    static void assertSame(Jedis redis, Jedis cluster) {
        assertSame(of(redis, redis), of(cluster, redis));
    }

    /// Like [#assertSame(Jedis, Jedis)], after the removal of expired keys and fields has arrived.
    static void awaitSame(Jedis redis, Jedis cluster) {
        long end = System.nanoTime() + Duration.ofSeconds(15).toNanos();
        while (!of(redis, redis).equals(of(cluster, redis)))
            if (System.nanoTime() > end) assertSame(redis, cluster);
    }

    public static void assertSame(Map<String, String> expected, Map<String, String> found) {
        var names = new TreeSet<>(expected.keySet());
        names.addAll(found.keySet());
        for (var name : names) {
            var original = "" + expected.get(name);
            var copy = "" + found.get(name);
            int at = Arrays.mismatch(original.toCharArray(), copy.toCharArray());
            if (at >= 0) assertEquals(around(original, at), around(copy, at), name);
        }
    }

    private static String around(String text, int at) {
        return text.substring(Math.max(0, at - 100), Math.min(text.length(), at + 200));
    }

    /// @param like decides whether exact deadlines and those of fields are read
    public static Map<String, String> of(Jedis server, Jedis like) {
        var all = new TreeMap<String, String>();
        boolean hasDates = knows(like, "pexpiretime");
        boolean hasFieldDates = knows(like, "hpexpiretime");
        for (var line : server.info("keyspace").lines().filter(it -> it.startsWith("db"))
                .toList()) {
            int database = Integer.parseInt(line.substring(2, line.indexOf(':')));
            if (database != server.getDB()) server.select(database);
            for (var key : list(server, "KEYS", "*")) {
                var end = hasDates ? say(server, "PEXPIRETIME", key) : server.pttl("" + key) > 0;
                all.put(database + " " + key, valueOf(server, key, hasFieldDates) + " ends " + end);
            }
        }
        if (server.getDB() != 0) server.select(0);
        if (knows(like, "function")) {
            list(server, "FUNCTION", "LIST", "WITHCODE").forEach(library -> all
                    .put("library " + ((List<?>) library).get(1),
                            "" + ((List<?>) library).getLast()));
        }
        return all;
    }

    /// Returns the values of the selected database, without the deadlines of keys.
    static Map<String, String> valuesOf(Jedis server, Jedis like) {
        boolean hasFieldDates = knows(like, "hpexpiretime");
        var values = new TreeMap<String, String>();
        for (var key : list(server, "KEYS", "*"))
            values.put("" + key, "" + valueOf(server, key, hasFieldDates));
        return values;
    }

    private static Object valueOf(Jedis server, Object key, boolean hasFieldDates) {
        return switch ("" + say(server, "TYPE", key)) {
            case "string" -> stringOf(server, key);
            case "list" -> list(server, "LRANGE", key, 0, -1);
            case "set" -> new TreeSet<>(list(server, "SMEMBERS", key));
            case "zset" -> server.zrangeWithScores("" + key, 0, -1).stream()
                    .map(each -> each.getElement() + "=" + (each.getScore() + 0.0)).toList();
            case "hash" -> new TreeSet<>(list(server, "HKEYS", key)).stream()
                    .map(field -> field + "=" + say(server, "HGET", key, field) + (hasFieldDates
                            ? say(server, "HPEXPIRETIME", key, "FIELDS", 1, field)
                            : ""))
                    .toList();
            case "stream" -> streamOf(server, key);
            case String other -> other;
        };
    }

    private static Object stringOf(Jedis server, Object key) {
        var value = "" + say(server, "GET", key);
        return value.startsWith("HYLL") ? "sketch " + value.substring(16) : value;
    }

    private static List<Object> streamOf(Jedis server, Object key) {
        var parts = new ArrayList<Object>(List.of(list(server, "XRANGE", key, "-", "+"),
                field(list(server, "XINFO", "STREAM", key), "last-generated-id")));
        for (var each : list(server, "XINFO", "GROUPS", key)) {
            var group = field((List<?>) each, "name");
            parts.add(group + " at " + field((List<?>) each, "last-delivered-id"));
            for (var pending : list(server, "XPENDING", key, group, "-", "+", 1_000_000))
                parts.add(((List<?>) pending).subList(0, 2).toString().replaceAll(" \\S*~released",
                        " "));
        }
        return parts;
    }

    private static Object field(List<?> pairs, String name) {
        return pairs.get(pairs.indexOf(name) + 1);
    }

    /// Sends a command whose error does not matter.
    static void tryTo(Jedis server, Object... words) {
        try {
            say(server, words);
        } catch (JedisDataException refused) {
            // It does not fit the key, or the server is too old for it.
        }
    }
}
