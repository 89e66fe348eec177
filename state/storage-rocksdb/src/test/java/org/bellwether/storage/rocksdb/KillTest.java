package org.bellwether.storage.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.api.Revision;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Kills a writer at random moments.
@Tag("integration")
class KillTest {
    private static final int LIVES = 5;

    @TempDir
    @SuppressWarnings("NullAway.Init")
    Path temp;

    @Test
    void killedWriterLeavesAnEarlierState() throws Exception {
        var directory = temp.resolve("tables");
        var random = new SplittableRandom(1);
        long last = 0;
        for (int life = 0; life < LIVES; life++) {
            long durable = last;
            try (var child = new ChildJvm(List.of(), KilledWriter.class, directory.toString())) {
                for (int lines = 2 + random.nextInt(30); lines > 0; lines--) {
                    var line = child.line();
                    assertNotNull(line, "the child has ended by itself");
                    assertTrue(line.startsWith("found ") || line.startsWith("durable "),
                            () -> line + "\n" + rest(child));
                    durable = number(line);
                }
                child.kill();
                for (var line = child.line(); line != null; line = child.line()) {
                    if (line.startsWith("durable ") && line.contains(" of ")) {
                        durable = number(line);
                    }
                }
            }
            try (var storage = RocksStorage.open(directory, KilledWriter.small())) {
                last = storage.appliedIndex();
                assertTrue(last >= durable, "found " + last + ", was told " + durable);
                assertEquals(last, storage.durableIndex());
                var replay = new BatchReplay(400).through(last);
                assertEquals(replay.model, BatchReplay.contents(storage));
                assertEquals(replay.model.size(), storage.metadata().keys());
                assertEquals(new Revision(last), storage.revision());
                assertEquals(1, DirectoryTest.states(directory).size(), "leftovers are removed");
            }
        }
        assertTrue(last > 0);
    }

    /// Returns the number after the first word.
    private static long number(String line) {
        return Long.parseLong(line, line.indexOf(' ') + 1, line.indexOf(" of "), 10);
    }

    private static String rest(ChildJvm child) {
        try {
            child.kill();
            return child.rest();
        } catch (IOException | InterruptedException gone) {
            return gone.toString();
        }
    }
}
