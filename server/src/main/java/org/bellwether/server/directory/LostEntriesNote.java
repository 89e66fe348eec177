package org.bellwether.server.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.bellwether.api.ClusterId;
import org.bellwether.api.LostEntriesException;
import org.bellwether.server.config.StartException;

/// The note that a node has entries which a majority of its cluster has lost.
///
/// A restarted node may not find that out again: once the leader has compacted its log, it sends a
/// snapshot, which would replace the only copy. So the note stops each start. It names the cluster,
/// and so has no effect after `bell recover`.
final class LostEntriesNote {
    private static final String NAME = "lost-entries";
    private static final Pattern CLUSTER = Pattern
            .compile("cluster (\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}): ");

    private LostEntriesNote() {}

    /// The note is durable when this returns.
    static void write(Path dir, ClusterId cluster, LostEntriesException why)
            throws IOException {
        AtomicFile.replace(dir.resolve(NAME),
                ("cluster " + cluster + ": " + why.getMessage() + "\n").getBytes(ISO_8859_1));
    }

    /// @throws StartException if there is a note, unless it names another cluster
    static void requireNone(Path dir, ClusterId cluster) throws StartException {
        var file = dir.resolve(NAME);
        try {
            var named = CLUSTER.matcher(Files.readString(file, ISO_8859_1));
            if (named.lookingAt() && !named.group(1).equals(cluster.toString())) return;
        } catch (NoSuchFileException none) {
            return;
        } catch (IOException broken) {
            throw new StartException("cannot read " + file + ": " + broken.getMessage(), broken);
        }
        throw new StartException("cannot start from " + dir + "; " + RecoveryAdvice.LOST_ENTRIES
                + ". If the other nodes have their data back, delete " + file
                + ". To give up these writes, move the directory aside, and start with --join");
    }
}
