package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/// Gives loads to systems in turns, so that a change in the machine's speed meets all of them alike.
/// Each round begins with another system.
final class Turns {
    private static final int FIRST_REQUESTS = 2_000;
    private static final Duration FIRST_TURN = Duration.ofMillis(300);
    /// The same for every JVM. The time of its compiler does not show whether it is warm, because the
    /// compiler of a busy node yields to the requests.
    private static final int WARM_UP_PASSES = 6;
    /// For a run with few loads.
    private static final int WARM_UP_TURNS_MIN = 20;
    private static final Duration WARM_UP_TURN = Duration.ofSeconds(1);

    private final RunOptions options;
    private final Map<ServerGroup, List<Load>> loads = new LinkedHashMap<>();
    private final Map<Turn, List<Sample>> samples = new HashMap<>();
    private final Map<Turn, Double> lastRates = new HashMap<>();

    private record Turn(ServerGroup servers, Load load) {}

    /// @param micros         CPU time of all servers for one request
    /// @param loopMicros     the part of the leader's event loop or main thread
    /// @param compilerMicros the part of the JIT compilers
    record Sample(double perSecond, double p99Millis, double micros, double loopMicros,
            double compilerMicros) {
        double microsWithoutCompilers() {
            return micros - compilerMicros;
        }
    }

    Turns(RunOptions options) {
        this.options = options;
    }

    /// Adds a peer with those of the loads whose commands it accepts.
    void addAccepted(ServerGroup servers, List<Load> offered) throws IOException {
        var accepted = new ArrayList<Load>();
        for (var load : offered) {
            try {
                measure(new Turn(servers, load), FIRST_TURN);
                accepted.add(load);
            } catch (IllegalStateException refused) {
                System.err.println(servers.name() + " gets no " + load.name() + ": "
                        + refused.getMessage());
            }
        }
        loads.put(servers, accepted);
    }

    /// Adds a system, and warms it up.
    void add(ServerGroup servers, List<Load> itsLoads) throws IOException {
        loads.put(servers, itsLoads);
        System.err.println("warming up " + servers.name());
        int passes = Math.max(WARM_UP_PASSES, WARM_UP_TURNS_MIN / itsLoads.size());
        for (int pass = 0; pass < (servers.compiles() ? passes : 2); pass++) {
            for (var load : itsLoads)
                measure(new Turn(servers, load), pass == 0 ? FIRST_TURN : WARM_UP_TURN);
        }
    }

    void run() throws IOException {
        var order = new ArrayList<>(loads.keySet());
        // The longest list has all loads, in their order.
        var all = Collections.max(loads.values(), Comparator.comparingInt(List::size));
        for (int round = 1; round <= options.rounds(); round++) {
            for (var load : all) {
                for (var servers : order) {
                    if (!loads.getOrDefault(servers, List.of()).contains(load)) continue;
                    var turn = new Turn(servers, load);
                    var sample = measure(turn, options.turn());
                    samples.computeIfAbsent(turn, _ -> new ArrayList<>()).add(sample);
                    System.err.printf(Locale.ROOT,
                            "round %d, %s, %s: %.0f/s, p99 %.1f ms, CPU %.1f us, loop %.1f us%n",
                            round, load.name(), servers.name(), sample.perSecond, sample.p99Millis,
                            sample.micros, sample.loopMicros);
                }
            }
            Collections.rotate(order, -Math.ceilDiv(order.size(), options.rounds()));
        }
    }

    private Sample measure(Turn turn, Duration time) throws IOException {
        var rate = lastRates.get(turn);
        int requests = rate == null ? FIRST_REQUESTS : (int) (rate * time.toMillis() / 1_000);
        var sample = sample(turn.servers, turn.load, time, requests);
        lastRates.put(turn, sample.perSecond);
        return sample;
    }

    private static Sample sample(ServerGroup servers, Load load, Duration time, int requests)
            throws IOException {
        var compilersBefore = servers.compilerTimes();
        var processorBefore = servers.processorTime();
        var loopBefore = servers.loopTime();
        var speed = load.generator().run(servers, time, requests);
        servers.awaitQuiet();
        long compilerNanos = servers.compilerTimes().entrySet().stream()
                .mapToLong(each -> each.getValue()
                        .minus(compilersBefore.getOrDefault(each.getKey(), Duration.ZERO))
                        .toNanos())
                .sum();
        return new Sample(speed.perSecond(), speed.p99Millis(),
                servers.processorTime().minus(processorBefore).toNanos() / 1e3 / speed.requests(),
                servers.loopTime().minus(loopBefore).toNanos() / 1e3 / speed.requests(),
                compilerNanos / 1e3 / speed.requests());
    }

    /// Returns NaN if the system did not get this load.
    Spread figure(ServerGroup servers, Load load, ToDoubleFunction<Sample> figure) {
        return Spread.of(samplesOf(servers, load).stream().mapToDouble(figure));
    }

    /// Returns the ratios within each round.
    Spread ratio(ServerGroup servers, ServerGroup base, Load load,
            ToDoubleFunction<Sample> figure) {
        var ours = samplesOf(servers, load);
        var theirs = samplesOf(base, load);
        return Spread.of(IntStream.range(0, Math.min(ours.size(), theirs.size())).mapToDouble(
                i -> figure.applyAsDouble(ours.get(i)) / figure.applyAsDouble(theirs.get(i))));
    }

    private List<Sample> samplesOf(ServerGroup servers, Load load) {
        return samples.getOrDefault(new Turn(servers, load), List.of());
    }
}
