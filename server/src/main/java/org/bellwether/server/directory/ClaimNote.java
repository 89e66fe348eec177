package org.bellwether.server.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.bellwether.api.Address;
import org.bellwether.disk.Directories;
import org.bellwether.server.transport.Claim;
import org.jspecify.annotations.Nullable;

/// The note that a cluster has a member at the address of this new node.
///
/// A supervisor starts the node again and again. Without the note, it would serve a second cluster
/// as soon as the members are silent for a moment.
public final class ClaimNote {
    /// A claim for another name may have come only because an IP address was reused.
    private static final Duration OTHER_NAME_COUNTS = Duration.ofMinutes(10);

    private ClaimNote() {}

    public static Path in(Path dir) {
        return dir.resolve("claimed");
    }

    /// The note is durable when this returns.
    ///
    /// @param peer the address that was dialed
    public static void write(Path dir, Address peer, Claim claim) throws IOException {
        Directories.create(dir);
        AtomicFile.replace(in(dir),
                (peer + " " + new String(claim.encode(), US_ASCII)).getBytes(US_ASCII));
    }

    /// Returns null if there is no note that counts for a node with this address and name.
    public static @Nullable Claim read(Path dir, Address peer, String name) throws IOException {
        if (!Files.exists(in(dir))) return null;
        var parts = Files.readString(in(dir), ISO_8859_1).split(" ", 2);
        var claim = Claim.decode(parts[parts.length - 1].getBytes(ISO_8859_1));
        if (claim == null) {
            throw new IOException(
                    in(dir) + " is corrupt. Delete it if no other cluster has a member"
                            + " at this node's address");
        }
        boolean isRecent = Files.getLastModifiedTime(in(dir))
                .toMillis() > System.currentTimeMillis() - OTHER_NAME_COUNTS.toMillis();
        return parts[0].equals(peer.toString()) && (claim.name().equals(name) || isRecent)
                ? claim
                : null;
    }
}
