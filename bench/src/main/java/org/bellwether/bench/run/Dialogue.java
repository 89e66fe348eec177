package org.bellwether.bench.run;

import java.util.List;
import java.util.ArrayList;
import java.util.SplittableRandom;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.DoubleStream;
import java.nio.channels.Selector;
import java.nio.channels.SelectionKey;

/// A client for loads with several commands, which `redis-benchmark` cannot send. Each connection
/// repeats a dialogue: it sends the commands of one step together, and waits for their replies.
final class Dialogue {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private final RedisLine line;
    private List<List<List<String>>> steps = List.of();
    private int step;
    private long beganNanos;

    private Dialogue(RedisLine line) {
        this.line = line;
    }

    /// Counts each whole dialogue as one request.
    static Load.Speed repeat(ServerGroup servers, Duration time,
            Function<SplittableRandom, List<List<List<String>>>> script) throws IOException {
        var random = new SplittableRandom();
        var all = new ArrayList<Dialogue>();
        try (var selector = Selector.open()) {
            for (int i = 0; i < RedisLoads.CONNECTIONS; i++) {
                all.add(new Dialogue(new RedisLine(servers.port())));
                all.getLast().line.socket().configureBlocking(false).register(selector,
                        SelectionKey.OP_READ, all.getLast());
            }
            return run(selector, all, time, () -> script.apply(random));
        } finally {
            for (var each : all)
                each.line.close();
        }
    }

    private static Load.Speed run(Selector selector, List<Dialogue> all, Duration time,
            Supplier<List<List<List<String>>>> script) throws IOException {
        var millis = DoubleStream.builder();
        long began = System.nanoTime();
        for (var each : all)
            each.begin(script.get());
        for (int running = all.size(); running > 0; selector.selectedKeys().clear()) {
            if (selector.select(SILENCE_MAX.toMillis()) == 0) throw new IOException("no reply");
            for (var ready : selector.selectedKeys()) {
                var dialogue = (Dialogue) ready.attachment();
                if (!dialogue.proceed()) continue;
                long now = System.nanoTime();
                millis.add((now - dialogue.beganNanos) / 1e6);
                if (now - began < time.toNanos())
                    dialogue.begin(script.get());
                else
                    running--;
            }
        }
        double seconds = (System.nanoTime() - began) / 1e9;
        var sorted = millis.build().sorted().toArray();
        return new Load.Speed(sorted.length, sorted.length / seconds,
                sorted[(int) (0.99 * sorted.length)]);
    }

    private void begin(List<List<List<String>>> newSteps) throws IOException {
        steps = newSteps;
        step = 0;
        beganNanos = System.nanoTime();
        line.send(steps.getFirst());
    }

    /// @return whether the dialogue has ended
    private boolean proceed() throws IOException {
        if (!line.receive()) return false;
        if (++step == steps.size()) return true;
        line.send(steps.get(step));
        return false;
    }
}
