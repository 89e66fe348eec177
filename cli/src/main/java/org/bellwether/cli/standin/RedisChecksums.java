package org.bellwether.cli.standin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.bellwether.server.folder.AtomicFile;

/// Identifies Redis's files by their names and contents. A copy of a volume has other times, and
/// perhaps another path.
///
/// @param lines one for each file, as `sha256sum` prints it in Redis's directory
record RedisChecksums(List<String> lines) {
    private static final String FILE = "redis.sha256";
    private static final String SEPARATOR = "  ";

    static RedisChecksums of(RedisFiles files) throws IOException {
        var lines = new ArrayList<String>();
        for (var file : files.named())
            lines.add(checksumOf(file) + SEPARATOR + files.dir().relativize(file));
        return new RedisChecksums(lines);
    }

    private static String checksumOf(Path file) throws IOException {
        if (!Files.isRegularFile(file)) throw new IOException(file + " is not a readable file");
        try (var in = new DigestInputStream(Files.newInputStream(file),
                MessageDigest.getInstance("SHA-256"))) {
            in.transferTo(OutputStream.nullOutputStream());
            return HexFormat.of().formatHex(in.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Returns no lines for a node that has imported nothing.
    static RedisChecksums storedIn(Path nodeDir) throws IOException {
        var file = nodeDir.resolve(FILE);
        return new RedisChecksums(Files.notExists(file) ? List.of() : Files.readAllLines(file));
    }

    void storeIn(Path nodeDir) throws IOException {
        AtomicFile.replace(nodeDir.resolve(FILE),
                (String.join("\n", lines) + "\n").getBytes(UTF_8));
    }

    /// Returns checksums that accept the files of both.
    RedisChecksums and(RedisChecksums others) {
        return new RedisChecksums(
                Stream.concat(lines.stream(), others.lines.stream()).distinct().toList());
    }

    List<String> names() {
        return lines.stream().map(RedisChecksums::nameIn).toList();
    }

    /// Returns the names of the files that have changed or appeared.
    List<String> changedSince(RedisChecksums earlier) {
        return lines.stream().filter(line -> !earlier.lines.contains(line))
                .map(RedisChecksums::nameIn).toList();
    }

    private static String nameIn(String line) {
        return line.replaceFirst(".*?" + SEPARATOR, "");
    }
}
