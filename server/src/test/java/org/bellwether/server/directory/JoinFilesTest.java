package org.bellwether.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.server.config.StartException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The files that a node needs until it has joined.
class JoinFilesTest {
    @TempDir
    Path dir;

    private Path nonceFile() {
        return dir.resolve("join.nonce");
    }

    @Test
    void theNonceStaysTheSameUntilTheNodeHasJoined() throws Exception {
        var first = new JoinFiles(dir).nonce();
        assertEquals(first, new JoinFiles(dir).nonce());
        assertEquals(first + "\n", Files.readString(nonceFile()));
    }

    /// No request was sent with this nonce.
    @Test
    void anIncompleteNonceFileIsIgnored() throws Exception {
        Files.writeString(dir.resolve("join.nonce.part"), "0198");
        var nonce = new JoinFiles(dir).nonce();
        assertEquals(nonce, new JoinFiles(dir).nonce());
    }

    /// With a new nonce this node would join twice.
    @Test
    void aCorruptNonceIsNotReplaced() throws Exception {
        Files.writeString(nonceFile(), "not one");
        var refused = assertThrows(StartException.class, () -> new JoinFiles(dir).nonce());
        assertTrue(String.valueOf(refused.getMessage()).contains(nonceFile().toString()),
                refused::getMessage);
        assertEquals("not one", Files.readString(nonceFile()));
    }
}
