package org.bellwether.disk;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Deleting a directory deletes its content and nothing else.
class DirectoriesTest {
    @TempDir
    Path dir;

    @Test
    void deletingALinkKeepsItsTarget() throws IOException {
        var elsewhere = Files.createDirectories(dir.resolve("elsewhere"));
        Files.writeString(elsewhere.resolve("kept"), "x");
        var directory = dir.resolve("folder");
        Files.createDirectories(directory.resolve("below"));
        Files.writeString(directory.resolve("below/file"), "x");
        Files.createSymbolicLink(directory.resolve("link"), elsewhere);
        Files.createSymbolicLink(directory.resolve("dangling"), dir.resolve("nothing"));
        var link = Files.createSymbolicLink(dir.resolve("link"), elsewhere);
        Directories.delete(directory);
        Directories.delete(link);
        Directories.delete(directory);
        assertFalse(Files.exists(directory));
        assertFalse(Files.exists(link, LinkOption.NOFOLLOW_LINKS));
        assertTrue(Files.exists(elsewhere.resolve("kept")));
    }
}
