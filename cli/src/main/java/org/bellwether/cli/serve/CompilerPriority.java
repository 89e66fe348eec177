package org.bellwether.cli.serve;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Gives the JVM's optimizing compiler (C2) a lower priority than the node's own threads. After a start it has much to
/// do, and on a machine with few cores it would take half of the processor time from the clients.
final class CompilerPriority {
    private static final Path THREADS = Path.of("/proc/self/task");
    /// Linux cuts the names of threads to 15 characters.
    private static final String NAME = "C2 CompilerThre";
    /// A thread gets a tenth less time for each step.
    private static final int STEPS = 10;
    private static final int NICE_MAX = 19;
    /// Index of the nice value among the fields in `stat` after the thread's name.
    private static final int NICE_FIELD = 16;
    /// For `setpriority`: the number is that of a process or thread.
    private static final int PRIO_PROCESS = 0;

    private CompilerPriority() {}

    /// Does nothing on systems other than Linux, and if the system refuses.
    static void lower() {
        if (!Files.isDirectory(THREADS)) return;
        try (var threads = Files.newDirectoryStream(THREADS, CompilerPriority::isCompiler)) {
            lower(threads);
        } catch (IOException | DirectoryIteratorException unreadable) {
            // The node only starts more slowly.
        }
    }

    private static boolean isCompiler(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).startsWith(NAME);
        } catch (IOException ended) {
            return false;
        }
    }

    @SuppressWarnings("restricted") // The nodes of `./bell` may call native code.
    private static void lower(DirectoryStream<Path> threads) throws IOException {
        var linker = Linker.nativeLinker();
        var function = linker.defaultLookup().find("setpriority");
        if (function.isEmpty()) return;
        var setPriority = linker.downcallHandle(function.get(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        for (var thread : threads) {
            int nice = Math.min(NICE_MAX, niceOf(thread) + STEPS);
            call(setPriority, Integer.parseInt(thread.getFileName().toString()), nice);
        }
    }

    static int niceOf(Path thread) throws IOException {
        var stat = Files.readString(thread.resolve("stat"));
        var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return Integer.parseInt(fields[NICE_FIELD]);
    }

    private static void call(MethodHandle setPriority, int thread, int nice) {
        try {
            int _ = (int) setPriority.invokeExact(PRIO_PROCESS, thread, nice);
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
