package org.bellwether.bench.run;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The commands of an application with a rate limiter, sessions and jobs. One thread at a time may
/// use it.
final class WebApplication {
    static final String QUEUE = "queue:default";
    static final List<List<String>> FETCH_JOB = List.of(List.of("BRPOP", QUEUE, "2"));
    private static final int SESSIONS = 50_000;
    private static final int SESSIONS_PER_PIPELINE = 200;
    private static final int LIMITED_CLIENTS = 10_000;
    private static final int VALUE_BYTES = 1_000;

    private final SplittableRandom random = new SplittableRandom(1);
    /// Values are slices of this text, so that they differ, and compress about as well as JSON does.
    private final String text = random.ints(50_000)
            .mapToObj(id -> "{\"type\":\"order\",\"id\":\"" + Integer.toHexString(id) + "\"}")
            .collect(Collectors.joining(","));
    private final String limiter;

    /// Loads the limiter's script, and stores all sessions.
    WebApplication(ServerGroup servers) throws IOException {
        limiter = RedisLoads.loadScript(servers, RedisLoads.LIMITER);
        try (var line = servers.connect(0)) {
            for (int first = 0; first < SESSIONS; first += SESSIONS_PER_PIPELINE) {
                line.callAll(IntStream.range(first, first + SESSIONS_PER_PIPELINE)
                        .mapToObj(this::saveSession).toList());
            }
        }
    }

    /// Returns the commands of the next request, which are sent together.
    List<List<String>> nextRequest() {
        return switch (random.nextInt(4)) {
            case 0 -> List.of(List.of("EVALSHA", limiter, "1",
                    "limit:" + random.nextInt(LIMITED_CLIENTS), "10000"));
            case 1 -> List.of(List.of("GET", "session:" + random.nextInt(SESSIONS)));
            case 2 -> List.of(saveSession(random.nextInt(SESSIONS)));
            default -> List.of(List.of("SADD", "queues", "default"),
                    List.of("LPUSH", QUEUE, nextValue()));
        };
    }

    private List<String> saveSession(int session) {
        return List.of("SET", "session:" + session, nextValue(), "EX", "86400");
    }

    private String nextValue() {
        int start = random.nextInt(text.length() - VALUE_BYTES);
        return text.substring(start, start + VALUE_BYTES);
    }
}
