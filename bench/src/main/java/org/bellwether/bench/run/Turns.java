package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Gives loads to systems in turns, so that a change in the machine's speed meets all of them alike.
/// Each round begins with another system.
final class Turns {
    private static final int FIRST_REQUESTS = 2_000;
    private static final Duration FIRST_TURN = Duration.ofMillis(300);
    private static final Duration WARM_UP_TURN = Duration.ofSeconds(1);
    private static final Duration NATIVE_WARM_UP = Duration.ofSeconds(4);
    /// The warm-up of JVMs grows with the code that they compile. The time of a compiler does not
    /// show whether it is done, because the compiler of a busy node yields to the requests.
    private static final Duration WARM_UP_PER_SERVING_JVM = Duration.ofSeconds(30);
    private static final Duration WARM_UP_PER_LOAD = Duration.ofSeconds(9);

    private final Map<Turn, Schedule> schedules = new LinkedHashMap<>();
    private final Map<Turn, List<Sample>> samples = new HashMap<>();
    private final Map<Turn, Double> lastRates = new HashMap<>();
    private final @Nullable Duration commonWarmUp;

    /// Warms up each system for as long as its servers need.
    Turns() {
        this(null);
    }

    /// @param commonWarmUp the time of the warm-up for each system
    Turns(@Nullable Duration commonWarmUp) {
        this.commonWarmUp = commonWarmUp;
    }

    /// How often, and for how long, a system gets a load.
    record Schedule(int rounds, Duration turn) {
        @Override
        public String toString() {
            return rounds + " × " + turn.toSeconds() + " s";
        }
    }

    private record Turn(ServerGroup servers, Load load) {}

    /// @param micros         CPU time of all servers for one request
    /// @param loopMicros     the part of the leader's event loop or main thread
    /// @param compilerMicros the part of the JIT compilers
    /// @param clientMicros   CPU time of this JVM for one request
    record Sample(double perSecond, double p99Millis, double micros, double loopMicros,
            double compilerMicros, double clientMicros) {
        double microsWithoutCompilers() {
            return micros - compilerMicros;
        }
    }

    void add(ServerGroup servers, List<Load> loads, Schedule schedule) {
        for (var load : loads)
            schedules.put(new Turn(servers, load), schedule);
    }

    /// Warms up all systems, and then measures the loads in the order in which they were added.
    ///
    /// @param clusters their first node leads again after the warm-up, which may overload it
    void run(BellNodes... clusters) throws IOException {
        var order = new ArrayList<>(
                schedules.keySet().stream().map(Turn::servers).distinct().toList());
        var loads = schedules.keySet().stream().map(Turn::load).distinct().toList();
        int rounds = schedules.values().stream().mapToInt(Schedule::rounds).max().orElseThrow();
        for (var servers : order)
            warmUp(servers);
        for (var nodes : clusters)
            nodes.transferTo(0);
        for (int round = 1; round <= rounds; round++) {
            for (var load : loads) {
                for (var servers : order)
                    takeIfScheduled(new Turn(servers, load), round);
            }
            Collections.rotate(order, -Math.ceilDiv(order.size(), rounds));
        }
    }

    private void warmUp(ServerGroup servers) throws IOException {
        System.err.println("warming up " + servers.name());
        var own = schedules.keySet().stream().filter(turn -> turn.servers.equals(servers)).toList();
        var time = servers.compiles()
                ? WARM_UP_PER_SERVING_JVM.multipliedBy(servers.ports().size())
                        .plus(WARM_UP_PER_LOAD.multipliedBy(own.size()))
                : NATIVE_WARM_UP;
        if (commonWarmUp != null) time = commonWarmUp;
        // Without a known throughput, a slow load can take most of that time.
        for (var turn : own)
            measure(turn, FIRST_TURN);
        for (long began = System.nanoTime(); System.nanoTime() - began < time.toNanos();) {
            for (var turn : own)
                measure(turn, WARM_UP_TURN);
        }
    }

    private void takeIfScheduled(Turn turn, int round) throws IOException {
        var schedule = schedules.get(turn);
        if (schedule == null || round > schedule.rounds) return;
        var sample = measure(turn, schedule.turn);
        samples.computeIfAbsent(turn, _ -> new ArrayList<>()).add(sample);
        System.err.printf(Locale.ROOT,
                "round %d, %s, %s: %.0f/s, p99 %.1f ms, CPU %.1f us, loop %.1f us, JIT %.1f us%n",
                round, turn.load.name(), turn.servers.name(), sample.perSecond, sample.p99Millis,
                sample.micros, sample.loopMicros, sample.compilerMicros);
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
        var clientBefore = ownProcessorTime();
        var speed = load.generator().run(servers, time, requests);
        var clientTime = ownProcessorTime().minus(clientBefore);
        servers.awaitQuiet();
        long compilerNanos = servers.compilerTimes().entrySet().stream()
                .mapToLong(each -> each.getValue()
                        .minus(compilersBefore.getOrDefault(each.getKey(), Duration.ZERO))
                        .toNanos())
                .sum();
        return new Sample(speed.perSecond(), speed.p99Millis(),
                servers.processorTime().minus(processorBefore).toNanos() / 1e3 / speed.requests(),
                servers.loopTime().minus(loopBefore).toNanos() / 1e3 / speed.requests(),
                compilerNanos / 1e3 / speed.requests(),
                clientTime.toNanos() / 1e3 / speed.requests());
    }

    private static Duration ownProcessorTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElseThrow();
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
