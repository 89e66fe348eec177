package org.bellwether.cli.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.tests.harness.Await;
import org.bellwether.tests.harness.BellProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class CompilerPriorityTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void onlyTheOptimizingCompilerYields(@TempDir Path dir) throws IOException {
        // Test processes run without this compiler; the last flag wins.
        try (var node = BellProcess.startWith(List.of("-XX:TieredStopAtLevel=4"), "serve", "--new",
                "--dir", dir.toString(), "--http", "127.0.0.1:0", "--peer", "127.0.0.1:0")) {
            node.awaitLine("serving ");
            var threads = Path.of("/proc/" + node.pid() + "/task");
            Await.until("a lower priority", () -> !nice(threads, "C2 CompilerThre").isEmpty()
                    && nice(threads, "C2 CompilerThre").stream()
                            .allMatch(nice -> nice > own()));
            var others = nice(threads, "C1 CompilerThre");
            assertFalse(others.isEmpty());
            for (int nice : others)
                assertEquals(own(), nice);
        }
    }

    private static int own() {
        try {
            return CompilerPriority.niceOf(Path.of("/proc/self"));
        } catch (IOException unreadable) {
            throw new AssertionError(unreadable);
        }
    }

    private static List<Integer> nice(Path threads, String name) {
        var found = new ArrayList<Integer>();
        try (var all = Files.newDirectoryStream(threads)) {
            for (var thread : all) {
                if (Files.readString(thread.resolve("comm")).startsWith(name))
                    found.add(CompilerPriority.niceOf(thread));
            }
        } catch (IOException ended) {
            // A thread has ended meanwhile; the next try finds the others.
            return List.of();
        }
        return found;
    }
}
