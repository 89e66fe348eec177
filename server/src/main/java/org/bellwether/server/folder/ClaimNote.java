package org.bellwether.server.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.disk.Folders;
import org.bellwether.server.transport.Claim;
import org.jspecify.annotations.Nullable;

/// The note that a cluster has a member at the address of this new node.
///
/// A supervisor starts the node again and again. Without the note, it would serve a second cluster
/// as soon as the members are silent for a moment.
public final class ClaimNote {
    private ClaimNote() {}

    public static Path in(Path dir) {
        return dir.resolve("claimed");
    }

    /// The note is durable when this returns.
    public static void write(Path dir, Claim claim) throws IOException {
        Folders.create(dir);
        AtomicFile.replace(in(dir), claim.encode());
    }

    /// Returns null if there is no note.
    public static @Nullable Claim read(Path dir) throws IOException {
        if (!Files.exists(in(dir))) return null;
        var claim = Claim.decode(Files.readAllBytes(in(dir)));
        if (claim != null) return claim;
        throw new IOException(in(dir) + " is corrupt. Delete it if no other cluster has a member at"
                + " this node's address");
    }
}
