package org.bellwether.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.server.transport.Claim;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClaimNoteTest {
    private static final Address PEER = new Address("host1", 7501);
    private static final Claim CLAIM = new Claim(new ClusterId(new UUID(1, 2)), "n1",
            new Address("host2", 7401));

    @Test
    void noteCountsForItsAddress_andUnderAnotherNameOnlyForAWhile(@TempDir Path dir)
            throws IOException {
        ClaimNote.write(dir, PEER, CLAIM);
        assertEquals(CLAIM, ClaimNote.read(dir, PEER, "other"));
        assertNull(ClaimNote.read(dir, new Address("host3", 7501), "n1"));

        Files.setLastModifiedTime(ClaimNote.in(dir), FileTime.fromMillis(0));
        assertEquals(CLAIM, ClaimNote.read(dir, PEER, "n1"));
        assertNull(ClaimNote.read(dir, PEER, "other"));
    }
}
