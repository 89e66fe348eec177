package org.bellwether.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdoptedSecretsTest {
    private static final String OLD = "a".repeat(64);
    private static final String PRESENT = "b".repeat(64);
    private static final String OTHER = "c".repeat(64);

    @Test
    void aCorruptFileAdmitsNoSecret_untilThePresentOneRepairsIt(@TempDir Path dir)
            throws IOException {
        AdoptedSecrets.readIn(dir).addIn(dir, OLD);
        AdoptedSecrets.readIn(dir).addIn(dir, PRESENT);
        assertFalse(AdoptedSecrets.readIn(dir).mayContain(OTHER));
        var file = dir.resolve(AdoptedSecrets.NAME);
        var bytes = Files.readAllBytes(file);
        bytes[70] ^= (byte) 0x80;
        Files.write(file, bytes);

        var corrupt = AdoptedSecrets.readIn(dir);
        assertTrue(corrupt.mayContain(OTHER));
        corrupt.addIn(dir, PRESENT);
        assertEquals(new AdoptedSecrets(List.of(OLD, PRESENT), false), AdoptedSecrets.readIn(dir));
    }
}
