package org.bellwether.server.debug;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import org.bellwether.http.exchange.JsonObject;

/// Describes this process, without its arguments, properties and environment variables.
final class ProcessReport {
    private static final int FRAMES_MAX = 64;
    /// A program that embeds a node can have thousands of threads.
    private static final int THREADS_CHARS_MAX = 512 * 1024;

    private ProcessReport() {}

    static JsonObject runtime() {
        var system = system();
        return new JsonObject().with("time", Instant.now())
                .with("uptime_ms", ManagementFactory.getRuntimeMXBean().getUptime())
                .with("java", Runtime.version())
                .with("os", system.getName() + " " + system.getVersion() + " " + system.getArch())
                .with("cpus", system.getAvailableProcessors())
                .with("machine_memory_bytes", machineBytes());
    }

    /// Returns the memory limit of the container, or else the memory of the machine.
    static long machineBytes() {
        return system().getTotalMemorySize();
    }

    private static OperatingSystemMXBean system() {
        return (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    }

    static String threads() {
        var threads = ManagementFactory.getThreadMXBean();
        var text = new StringBuilder();
        // A search for the locks that threads hold would pause the process to walk its heap.
        for (var thread : threads.dumpAllThreads(false, false, FRAMES_MAX)) {
            if (text.length() > THREADS_CHARS_MAX) return text + "More threads are omitted.\n";
            text.append('"').append(thread.getThreadName()).append("\" ")
                    .append(thread.getThreadState()).append(" cpu=")
                    .append(threads.getThreadCpuTime(thread.getThreadId()) / 1_000_000)
                    .append("ms");
            if (thread.getLockOwnerName() != null)
                text.append(" waits for \"").append(thread.getLockOwnerName()).append('"');
            for (var frame : thread.getStackTrace())
                text.append("\n\tat ").append(frame);
            text.append("\n\n");
        }
        return text.toString();
    }
}
