package org.bellwether.server.directory;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Versioned;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.raft.Membership;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableFormat;
import org.bellwether.storage.View;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;

/// Writes and reads backups: all keys and values as of one revision, in one file. Every read checks
/// the checksums.
public final class BackupFile {
    private static final int COPY_BYTES = 1 << 20;

    private BackupFile() {}

    /// The file or the stream is not a complete, intact backup.
    public static final class CorruptionException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        private final String what;

        CorruptionException(String what, @Nullable Exception cause) {
            super("incomplete backup: " + what, cause);
            this.what = what;
        }

        /// Describes the corruption and its position.
        public String what() {
            return what;
        }
    }

    /// Describes a backup.
    ///
    /// @param cluster the cluster that was backed up
    /// @param keys    in all databases
    /// @param bytes   size of the file
    public record Summary(ClusterId cluster, CommitMetadata metadata, long keys, long bytes) {
        public long revision() {
            return metadata.revision().number();
        }
    }

    /// Writes a backup that a node streams. The file gets its name only when it is complete and
    /// durable; after an error there is no file.
    ///
    /// @param progress receives the number of keys so far, now and then
    /// @throws CorruptionException if the stream is corrupt or incomplete
    /// @throws IOException if the file cannot be written, or the stream breaks
    public static Summary receive(InputStream from, Path file, LongConsumer progress)
            throws IOException {
        try (var part = AtomicFile.createOutput(file)) {
            var summary = read(
                    new Tee(new BufferedInputStream(from, COPY_BYTES), part.channel()),
                    counting(progress, key -> RowKeys.spaceOf(key) != RowKeys.NO_SPACE));
            part.commit(false);
            return summary;
        }
    }

    /// Called before each part of a file is written.
    @FunctionalInterface
    interface SpaceCheck {
        /// @param before size of the file in bytes
        /// @param after  size after the write
        /// @throws IOException if the disk has too little space for it
        void check(long before, long after) throws IOException;
    }

    /// Writes tables to a file, even if they are wrong.
    ///
    /// @throws IOException if they cannot be written, or there is too little space; there is no
    ///                     file then
    static void writeTables(View tables, SnapshotHead head, Path file, SpaceCheck room)
            throws IOException {
        try (var part = AtomicFile.create(file)) {
            var out = part.channel();
            write(tables, head, bytes -> {
                room.check(out.position(), out.position() + bytes.length);
                write(out, bytes);
            });
            part.commit(true);
        }
    }

    /// Writes tables to a file that the caller commits.
    public static void write(View tables, SnapshotHead head, AtomicFile file) throws IOException {
        write(tables, head, bytes -> write(file.channel(), bytes));
    }

    @FunctionalInterface
    private interface Out {
        void write(byte[] bytes) throws IOException;
    }

    private static void write(View all, SnapshotHead head, Out out) throws IOException {
        var encoder = new TableFormat.Encoder(
                new TableFormat.Head(head.metadata(), head.withoutCaKeys().encode()), all);
        for (var part = encoder.next(); part.length > 0; part = encoder.next())
            out.write(part);
    }

    private static void write(FileChannel out, byte[] bytes) throws IOException {
        for (var left = ByteBuffer.wrap(bytes); left.hasRemaining();)
            out.write(left);
    }

    /// Reads a whole backup.
    ///
    /// @throws CorruptionException if it is corrupt
    /// @throws IOException if it cannot be read
    public static Summary check(Path file) throws IOException {
        return readRows(file, (_, _) -> {});
    }

    /// Reads the head of a backup. Its `keys` are rows, of which a large collection has many.
    ///
    /// @throws IOException if the file cannot be read, or is not a backup
    public static CommitMetadata metadataOf(Path file) throws IOException {
        try {
            return head(file).metadata();
        } catch (StorageException corrupt) {
            throw new IOException("not a backup: " + corrupt.getMessage(), corrupt);
        }
    }

    /// Reads only the head of a backup.
    ///
    /// @throws IOException if the file cannot be read
    /// @throws StorageException if it is not a backup
    public static TableFormat.Head head(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            return TableFormat.readHead(new Tee(in, null));
        }
    }

    /// Like [#check], and passes each row on.
    public static Summary readRows(Path file, BiConsumer<Bytes, Versioned> rows)
            throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(file), COPY_BYTES)) {
            var source = new Tee(in, null);
            if (SnapshotTrailer.fits(Files.size(file))) source.trailer = new SnapshotTrailer();
            return read(source, (key, value) -> {
                rows.accept(key, value);
                return true;
            });
        }
    }

    private static View.Visitor counting(LongConsumer progress, Predicate<Bytes> counts) {
        long[] keys = {0};
        return (key, _) -> {
            if (counts.test(key) && ++keys[0] % 10_000 == 0) progress.accept(keys[0]);
            return true;
        };
    }

    private static Summary read(Tee in, View.Visitor visitor) throws IOException {
        try {
            var catalogRow = new HashMap<Bytes, Versioned>();
            var head = TableFormat.read(in, (key, row) -> {
                if (key.equals(RowKeys.CATALOG)) catalogRow.put(key, row);
                return visitor.visit(key, row);
            });
            in.readEnd();
            var origin = SnapshotHead.decode(head.origin());
            var list = Membership.decode(origin.membership().payload());
            var metadata = head.metadata();
            long keys = Catalog.read(metadata.version(), catalogRow::get).allKeys(metadata.keys());
            return new Summary(list.cluster(), metadata, keys, in.bytes);
        } catch (StorageException | IllegalArgumentException corrupt) {
            throw new CorruptionException(String.valueOf(corrupt.getMessage()), corrupt);
        }
    }

    /// Counts the bytes that it reads, and copies them to a file if there is one.
    private static final class Tee implements TableFormat.Source {
        private final InputStream in;
        private final @Nullable FileChannel out;
        @Nullable
        SnapshotTrailer trailer;
        long bytes;

        Tee(InputStream in, @Nullable FileChannel out) {
            this.in = in;
            this.out = out;
        }

        @Override
        public byte[] read(int count) throws IOException {
            var read = in.readNBytes(count);
            bytes += read.length;
            if (out != null) write(out, read);
            if (trailer != null) trailer.update(read);
            return read;
        }

        /// @throws CorruptionException if anything but a whole trailer follows
        void readEnd() throws IOException {
            var rest = in.readNBytes(SnapshotTrailer.BYTES_MAX + 1);
            if (rest.length > 0 && (trailer == null || !trailer.matches(rest)))
                throw new CorruptionException(SnapshotTrailer.describeCorruption(bytes, rest),
                        null);
            bytes += rest.length;
        }
    }
}
