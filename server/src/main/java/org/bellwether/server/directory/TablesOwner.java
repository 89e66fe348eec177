package org.bellwether.server.directory;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.bellwether.api.ClusterId;
import org.bellwether.server.config.StartException;
import org.jspecify.annotations.Nullable;

/// A file that names the cluster to which the tables beside it belong. Tables know how far they
/// have applied a log, but only tables from a snapshot know which log. Without this file a node
/// could serve the tables of another cluster with a log of similar length. `docs/formats.md`
/// describes the file.
public final class TablesOwner {
    public static final String NAME = "cluster";
    private static final Pattern CONTENT = Pattern.compile(
            "bellwether tables\nversion 1\ncluster ([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\n(?s:.*)");

    private TablesOwner() {}

    /// Returns null if there is no such file: there are no tables, or an earlier version wrote
    /// them.
    ///
    /// @throws IOException if the file cannot be read or is corrupt
    public static @Nullable ClusterId read(Path tables) throws IOException {
        var file = tables.resolve(NAME);
        try {
            var text = Files.readString(file, US_ASCII);
            var parts = CONTENT.matcher(text);
            if (parts.matches()) {
                var cluster = ClusterId.parse(parts.group(1));
                if (text.equals(content(cluster))) return cluster;
            }
        } catch (NoSuchFileException missing) {
            return null;
        } catch (CharacterCodingException notAscii) {
            // The file is corrupt; see below.
        }
        throw new IOException("file '" + NAME + "' in " + tables + ", which names the cluster of"
                + " the data, is corrupt, or from a later release; the next start writes it again");
    }

    /// Like [#read], but a corrupt file counts as a missing one.
    static @Nullable ClusterId readIfIntact(Path tables) {
        try {
            return read(tables);
        } catch (IOException corrupt) {
            return null;
        }
    }

    static boolean exists(Path tables) {
        return Files.exists(tables.resolve(NAME));
    }

    /// The file is durable when this returns.
    public static void write(Path tables, ClusterId cluster) throws IOException {
        AtomicFile.replace(tables.resolve(NAME), content(cluster).getBytes(US_ASCII));
    }

    /// @throws StartException if the tables belong to another cluster
    public static void requireCluster(Path tables, ClusterId ours) throws StartException {
        var theirs = readIfIntact(tables);

        if (theirs != null && !theirs.equals(ours)) {
            throw new StartException("the data in " + tables + " belongs to cluster " + theirs
                    + ", but the log belongs to cluster " + ours
                    + RecoveryAdvice.forMismatchedTables(tables));
        }
    }

    private static String content(ClusterId cluster) {
        var text = "bellwether tables\nversion 1\ncluster " + cluster + "\n";
        var crc = new CRC32C();
        crc.update(text.getBytes(US_ASCII));
        return text + "crc32c %08x\n".formatted(crc.getValue());
    }
}
