package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Shows that Redis keeps the [BlockingContract], and compares the order of wake-ups with it.
@Tag("long")
@NeedsRedis
class RealRedisBlockingTest extends BlockingContract {
    private static final int WAITERS = 12;
    private static final int STEPS = 3_000;
    /// Each `?` becomes one of three digits, and each `#` a new number.
    private static final List<String> WAITS = List.of("BLPOP l? 0", "BRPOP l? l? 0",
            "BLMPOP 0 2 l? l? LEFT COUNT 2", "BLMOVE l? done LEFT RIGHT 0", "BZPOPMIN z? z? 0",
            "BZMPOP 0 1 z? MAX COUNT 3", "XREADGROUP GROUP g c? COUNT 1 BLOCK 0 STREAMS s? >",
            "XREAD BLOCK 0 STREAMS s? $");
    private static final List<String> PUSHES = List.of("RPUSH l? #", "LPUSH l? # # #",
            "ZADD z? # m# # m#", "XADD s? #-0 f v", "DEL l? z?");

    private RealRedis redis;
    private final Random random = new Random(17);
    private int number;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        redis = new RealRedis(dir);
    }

    @AfterAll
    void stop() {
        redis.close();
    }

    @Override
    RespClient connect() throws IOException {
        return redis.connect();
    }

    private String oneOf(List<String> patterns) {
        var line = new StringBuilder();
        for (char c : patterns.get(random.nextInt(patterns.size())).toCharArray())
            line.append(c == '?' ? "" + random.nextInt(3) : c == '#' ? "" + ++number : "" + c);
        return line.toString();
    }

    /// A client of each server.
    private record Waiter(RespClient ours, RespClient theirs, Object theirId) {}

    @Test
    void randomWaitsAndPushes_wakeTheSameClientsWithTheSameElements(@TempDir Path dir)
            throws Exception {
        try (var node = new RealNode(dir); var ours = node.connect()) {
            for (int i = 0; i < 3; i++)
                sayToBoth(ours, "XGROUP CREATE s" + i + " g $ MKSTREAM");
            var idle = new ArrayList<Waiter>();
            var blocked = new ArrayList<Waiter>();
            for (int i = 0; i < WAITERS; i++) {
                var theirs = another();
                idle.add(new Waiter(node.connect(), theirs, theirs.say("CLIENT ID")));
            }
            for (int step = 0; step < STEPS; step++) {
                if (!idle.isEmpty() && random.nextInt(10) < 7) {
                    blocked.add(begin(idle.removeFirst(), oneOf(WAITS)));
                } else {
                    sayToBoth(ours, oneOf(PUSHES));
                }
                for (var waiter : List.copyOf(blocked)) {
                    if (isBlockedInRedis(waiter)) continue;
                    assertEquals(waiter.theirs.read(), waiter.ours.read(), "step " + step);
                    blocked.remove(waiter);
                    idle.add(waiter);
                }
                Await.eagerly("the same clients", () -> blockedClients(ours) == blocked.size());
            }
            idle.addAll(blocked);
            for (var waiter : idle)
                waiter.ours.close();
        }
    }

    private void sayToBoth(RespClient ours, String line) throws IOException {
        assertEquals(client.say(line), ours.say(line), line);
    }

    private Waiter begin(Waiter waiter, String line) throws IOException {
        waiter.ours.line(line);
        waiter.theirs.line(line);
        while (!waiter.theirs.hasReply() && !isBlockedInRedis(waiter))
            Thread.onSpinWait();
        return waiter;
    }

    private boolean isBlockedInRedis(Waiter waiter) throws IOException {
        return client.say("CLIENT LIST ID " + waiter.theirId).toString().contains(" flags=b ");
    }
}
