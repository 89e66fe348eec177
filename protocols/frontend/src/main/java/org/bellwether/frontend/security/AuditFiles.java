package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.bellwether.disk.Directories;
import org.bellwether.frontend.json.JsonValues;
import org.jspecify.annotations.Nullable;

/// Stores the audit log in a directory: one JSON object per line. Lines are only appended. Each kind of record has a file of its
/// own, so that a flood of logins cannot displace the changes. A full file replaces the one that was full before it.
///
/// Blocks, so it is not for the event loop.
public final class AuditFiles {
    /// In the data directory of a node.
    public static final String DIRECTORY = "audit";
    static final long FILE_BYTES_MAX = 8 << 20;
    private static final int TAIL_BYTES = 256 * 1024;

    private final Path directory;
    private final long fileBytesMax;

    /// The files of the audit log.
    public enum Kind {
        CHANGES, LOGINS;

        String fileName() {
            return name().toLowerCase(Locale.ROOT) + ".log";
        }
    }

    /// @param dir the data directory of the node
    public AuditFiles(Path dir) {
        this(dir, FILE_BYTES_MAX);
    }

    AuditFiles(Path dir, long fileBytesMax) {
        this.directory = dir.resolve(DIRECTORY);
        this.fileBytesMax = fileBytesMax;
    }

    /// Appends a record. A change is durable when this returns.
    ///
    /// @param count how often it has happened
    public void append(Kind kind, Instant time, AuditRecord record, long count) throws IOException {
        Directories.create(directory);
        var file = directory.resolve(kind.fileName());
        var line = ByteBuffer.wrap(line(time, record, count));
        if (Files.exists(file) && Files.size(file) + line.remaining() > fileBytesMax)
            Files.move(file, full(kind), StandardCopyOption.REPLACE_EXISTING);
        try (var out = FileChannel.open(file,
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.APPEND),
                Directories.forNewFile(file))) {
            long end = out.size();
            try {
                while (line.hasRemaining())
                    out.write(line);
            } catch (IOException noSpace) {
                // Half a line would spoil the next one too.
                out.truncate(end);
                throw noSpace;
            }
            if (kind == Kind.CHANGES) out.force(false);
        }
    }

    private Path full(Kind kind) {
        return directory.resolve(kind.fileName() + ".1");
    }

    private static byte[] line(Instant time, AuditRecord record, long count) {
        var json = new LinkedHashMap<String, Object>();
        field(json, "time", time.truncatedTo(ChronoUnit.MILLIS).toString());
        field(json, "user", record.user());
        field(json, "from", record.from() == null ? null : record.from().getHostAddress());
        field(json, "action", record.action());
        field(json, "detail", record.detail());
        field(json, "result", record.result());
        if (count > 1) json.put("count", count);
        return (JsonValues.write(json) + "\n").getBytes(UTF_8);
    }

    private static void field(Map<String, Object> json, String name, @Nullable String value) {
        // Control characters could be commands for the terminal of the reader.
        if (value != null && !value.isEmpty()) json.put(name, value.replaceAll("\\p{Cc}", "?"));
    }

    /// Returns the latest whole lines, at most 256 KiB.
    byte[] tail(Kind kind) throws IOException {
        byte[] newer = end(directory.resolve(kind.fileName()), TAIL_BYTES);
        byte[] older = end(full(kind), TAIL_BYTES - newer.length);
        byte[] both = ByteBuffer.allocate(older.length + newer.length).put(older).put(newer)
                .array();
        int start = 0;
        // The first line may lack its beginning.
        while (both.length == TAIL_BYTES && start < both.length && both[start++] != '\n') {}
        return Arrays.copyOfRange(both, start, both.length);
    }

    private static byte[] end(Path file, int bytesMax) throws IOException {
        try (var in = Files.newInputStream(file)) {
            in.skipNBytes(Math.max(0, Files.size(file) - bytesMax));
            return in.readNBytes(bytesMax);
        } catch (NoSuchFileException none) {
            return new byte[0];
        }
    }
}
