package org.bellwether.frontend.connections;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The memory and processor time of this process, as Linux reports them.
///
/// @param residentBytes    physical memory of the process
/// @param machineBytes     physical memory of the machine
/// @param userSeconds      processor time in the program
/// @param systemSeconds    processor time in the kernel
public record ProcessUsage(long residentBytes, long machineBytes, double userSeconds,
        double systemSeconds) {
    /// The kernel reports times in these units on every architecture.
    private static final double TICKS_PER_SECOND = 100;
    /// Positions in `/proc/self/stat` after the name of the program, which may contain spaces.
    private static final int USER_TICKS = 11;
    private static final int SYSTEM_TICKS = 12;

    /// Returns null if this system has no `/proc`.
    public static @Nullable ProcessUsage read() {
        try {
            var stat = Files.readString(Path.of("/proc/self/stat"));
            var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return new ProcessUsage(bytes(Path.of("/proc/self/status"), "VmRSS:"),
                    bytes(Path.of("/proc/meminfo"), "MemTotal:"),
                    Long.parseLong(fields[USER_TICKS]) / TICKS_PER_SECOND,
                    Long.parseLong(fields[SYSTEM_TICKS]) / TICKS_PER_SECOND);
        } catch (IOException absent) {
            return null;
        }
    }

    /// Reads a line such as `VmRSS:   123 kB`.
    private static long bytes(Path file, String name) throws IOException {
        for (var line : Files.readAllLines(file)) {
            if (line.startsWith(name))
                return Long.parseLong(line.replaceAll("[^0-9]", "")) * 1024;
        }
        throw new IOException(file + " has no " + name);
    }
}
