package org.bellwether.tests.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.disk.Folders;
import org.bellwether.tests.harness.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A disk snapshot starts at the address of its original, so only the backups show that it is a copy.
@Tag("integration")
class ForkedBackupsTest extends SingleNodeFixture {
    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aCopyLeavesTheBackupsOfItsOriginalAlone(int writesBeforeItSeesThem) throws Exception {
        var node = dir.resolve("n1");
        var snapshot = dir.resolve("snapshot");
        Path backups;
        try (var _ = start(1 << 30)) {
            backups = schedule("--keep 1d");
        }
        try (var all = Files.walk(node)) {
            for (var each : all.toList())
                Files.copy(each, snapshot.resolve(node.relativize(each)));
        }
        try (var _ = start(1 << 30)) {
            writeMany("original", 30);
        }
        var before = objects(".*");
        Folders.delete(node);
        Files.move(snapshot, node);

        var away = Files.move(backups, dir.resolve("away"));
        try (var _ = start(1 << 30)) {
            writeMany("copy", writesBeforeItSeesThem);
            Files.move(away, backups);
            Await.until("the refusal", () -> bell(Exit.NO, "backups").contains("disk snapshot"));
            writeMany("copy", 100);
        }
        try (var _ = start(1 << 30)) {
            bell(Exit.OK, "backups schedule " + Files.createDirectory(dir.resolve("other")));
        }
        assertEquals(before, objects(".*"));
    }

    private void writeMany(String prefix, int count) {
        for (int i = 0; i < count; i++)
            write(prefix + i);
    }
}
