package org.bellwether.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class UncachedFileTest {
    private static final Path STATUS = Path.of("/proc/self/status");

    @Test
    void readsAnyPart(@TempDir Path dir) throws IOException {
        var random = new Random(1);
        var content = new byte[700_001];
        random.nextBytes(content);
        try (var file = UncachedFile.open(Files.write(dir.resolve("file"), content))) {
            for (int i = 0; i < 100; i++) {
                int at = random.nextInt(content.length);
                var into = ByteBuffer.allocate(1 + random.nextInt(content.length));
                int expected = Math.min(into.capacity(), content.length - at);
                assertEquals(expected, file.read(into, at));
                assertEquals(ByteBuffer.wrap(content, at, expected), into.flip());
            }
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void readsLeaveNoNativeMemoryBehind(@TempDir Path dir) throws IOException {
        var path = Files.write(dir.resolve("file"), new byte[1 << 20]);
        var into = ByteBuffer.allocate(1 << 20);
        long before = megabytesOutsideOfHeap();
        try (var file = UncachedFile.open(path)) {
            for (int i = 0; i < 600; i++)
                assertEquals(into.capacity(), file.read(into.clear(), 0));
        }
        long grown = megabytesOutsideOfHeap() - before;
        assertTrue(grown < 300, grown + " MB are left of 600 MB that were read");
    }

    private static long megabytesOutsideOfHeap() throws IOException {
        return Files.readAllLines(STATUS).stream().filter(line -> line.startsWith("VmData:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) >> 10).sum()
                - (Runtime.getRuntime().totalMemory() >> 20);
    }
}
