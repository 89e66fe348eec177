package org.bellwether.server.debug;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/// Profiles this process with the Java Flight Recorder (JFR).
///
/// JFR's own configurations record environment variables, arguments and the messages of exceptions.
/// The events here hold only numbers, and the names of threads, classes and methods. Recordings that
/// run at the same time share their events, so the result is filtered as well.
final class FlightProfile {
    static final String JAVA_SAMPLE = "jdk.ExecutionSample";
    private static final String NATIVE_SAMPLE = "jdk.NativeMethodSample";
    private static final String ALLOCATION = "jdk.ObjectAllocationSample";
    private static final String CPU_LOAD = "jdk.CPULoad";
    private static final String THREAD_LOAD = "jdk.ThreadCPULoad";
    private static final String LOCK_WAIT = "jdk.JavaMonitorEnter";
    private static final Set<String> EVENTS = Set.of(JAVA_SAMPLE, NATIVE_SAMPLE, ALLOCATION,
            CPU_LOAD, THREAD_LOAD, LOCK_WAIT, "jdk.GarbageCollection", "jdk.GCPhasePause",
            "jdk.GCHeapSummary", "jdk.ExecuteVMOperation");
    private static final Duration PERIOD = Duration.ofMillis(20);
    private static final long MIB = 1 << 20;
    /// In a smaller container, the recorder's buffers and classes could get the node killed.
    private static final long MACHINE_BYTES_MIN = 384 * MIB;
    /// The recorder aborts the process if it cannot write its files.
    private static final long FREE_BYTES_MIN = 32 * MIB;
    private static final long RECORDING_BYTES_MAX = 3 * MIB;

    private FlightProfile() {}

    /// Blocks for the given time, and returns the content of a JFR file.
    ///
    /// @param reader gets each event of that file
    /// @throws IOException with a message for the operator
    static byte[] record(Duration time, Consumer<RecordedEvent> reader)
            throws IOException, InterruptedException {
        requireRoom();
        var directory = Files.createTempDirectory("bellwether-profile");
        var raw = directory.resolve("raw.jfr");
        var filtered = directory.resolve("filtered.jfr");
        try {
            recordTo(raw, time);
            try (var file = new RecordingFile(raw)) {
                file.write(filtered, event -> EVENTS.contains(event.getEventType().getName()));
            }
            try (var file = new RecordingFile(filtered)) {
                while (file.hasMoreEvents())
                    reader.accept(file.readEvent());
            }
            return Files.readAllBytes(filtered);
        } finally {
            Files.deleteIfExists(raw);
            Files.deleteIfExists(filtered);
            Files.deleteIfExists(directory);
        }
    }

    private static void requireRoom() throws IOException {
        if (ProcessReport.machineBytes() < MACHINE_BYTES_MIN) {
            throw new IOException("a profile needs a machine or container with "
                    + MACHINE_BYTES_MIN / MIB + " MB of memory");
        }
        var temporary = Path.of(System.getProperty("java.io.tmpdir"));
        if (!Files.isWritable(temporary) || temporary.toFile().getUsableSpace() < FREE_BYTES_MIN) {
            throw new IOException("a profile needs " + FREE_BYTES_MIN / MIB
                    + " MB of writable space in " + temporary);
        }
    }

    private static void recordTo(Path file, Duration time)
            throws IOException, InterruptedException {
        try (var recording = new Recording()) {
            EVENTS.forEach(recording::enable);
            recording.enable(JAVA_SAMPLE).withPeriod(PERIOD);
            recording.enable(NATIVE_SAMPLE).withPeriod(PERIOD);
            recording.enable(ALLOCATION).withStackTrace().with("throttle", "50/s");
            recording.enable(CPU_LOAD).withPeriod(Duration.ofSeconds(1));
            recording.enable(THREAD_LOAD).withPeriod(Duration.ofSeconds(1));
            recording.enable(LOCK_WAIT).withStackTrace().withThreshold(PERIOD);
            recording.start();
            Thread.sleep(time);
            recording.stop();
            if (recording.getSize() > RECORDING_BYTES_MAX)
                throw new IOException("the profile is too large; record for fewer seconds");
            recording.dump(file);
        }
    }
}
