package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.bellwether.testing.Await;

/// Uses a server as a cache. An error reply fails the test.
record CacheClient(RespClient connection) implements AutoCloseable {
    static final String VALUE = "v".repeat(950);
    private static final int PIPELINE = 100;

    List<String> send(List<String> lines) {
        var replies = new ArrayList<String>();
        try {
            while (replies.size() < lines.size()) {
                int end = Math.min(lines.size(), replies.size() + PIPELINE);
                for (var line : lines.subList(replies.size(), end))
                    connection.line(line);
                while (replies.size() < end) {
                    replies.add(String.valueOf(connection.read()));
                    assertFalse(replies.getLast().matches("-[A-Z]+ .*"), replies.getLast());
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return replies;
    }

    String say(String line) {
        return send(List.of(line)).getFirst();
    }

    /// Sends a line with each number below the count in place of `#`.
    List<String> repeat(int count, String line) {
        return send(IntStream.range(0, count).mapToObj(i -> line.replace("#", "" + i)).toList());
    }

    long present(int count, String key) {
        return repeat(count, "EXISTS " + key).stream().filter("1"::equals).count();
    }

    long info(String field) {
        return say("INFO").lines().filter(line -> line.startsWith(field + ":"))
                .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1))).sum();
    }

    /// Waits until a new node has its rules, and has counted its rows.
    void awaitReady() {
        Await.eagerly("the rules", () -> {
            try {
                return "+OK".equals(String.valueOf(connection.say("CONFIG SET maxmemory 1gb")));
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        });
        Await.eagerly("the count", () -> info("used_memory_dataset") > 0);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
