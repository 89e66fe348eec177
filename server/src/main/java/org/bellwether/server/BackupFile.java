package org.bellwether.server;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serial;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Versioned;
import org.bellwether.disk.Folders;
import org.bellwether.log.Identity;
import org.bellwether.machine.keyspace.Catalog;
import org.bellwether.machine.keyspace.RowKeys;
import org.bellwether.raft.Membership;
import org.bellwether.server.Bootstrap.Founder;
import org.bellwether.server.security.SecuritySettings;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableFormat;
import org.bellwether.storage.View;
import org.bellwether.transport.SnapshotHead;
import org.jspecify.annotations.Nullable;

/// Writes, checks and restores backups: all keys and values as of one revision, in one file. Every
/// read checks the checksums.
public final class BackupFile {
    private static final int COPY_BYTES = 1 << 20;

    private BackupFile() {}

    /// The file or the stream is not a complete, undamaged backup.
    public static final class DamagedException extends IOException {
        @Serial
        private static final long serialVersionUID = 1;

        private final String what;

        DamagedException(String what, @Nullable Exception cause) {
            super("not a whole backup: " + what, cause);
            this.what = what;
        }

        /// Describes the damage and its position.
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

    /// The cluster that a restore creates.
    ///
    /// @param name   of its first node
    /// @param voters target for the number of voters
    /// @param isOpen whether the users and the certificate authority of the backup are left out
    public record NewCluster(String name, int voters, boolean isOpen) {
        public NewCluster(String name, int voters) {
            this(name, voters, false);
        }
    }

    /// Writes a backup that a node streams. The file gets its name only when it is complete and
    /// durable; after an error there is no file.
    ///
    /// @param progress receives the number of keys so far, now and then
    /// @throws DamagedException if the stream is damaged or incomplete
    /// @throws IOException if the file cannot be written, or the stream breaks
    public static Summary receive(InputStream from, Path file, LongConsumer progress)
            throws IOException {
        try (var part = AtomicFile.create(file)) {
            var summary = read(
                    new Tee(new BufferedInputStream(from, COPY_BYTES), part.channel()),
                    counting(progress, key -> RowKeys.spaceOf(key) != RowKeys.NO_SPACE));
            part.commit(false);
            return summary;
        }
    }

    /// Writes a backup of a stopped node, with all that it knows to be committed. The node stays
    /// unchanged.
    ///
    /// @throws StartException if the folder has no node, or is in use or damaged
    public static Summary fromFolder(Path dir, Path file) throws StartException {
        if (!Bootstrap.isNode(dir)) {
            Bootstrap.refuseUnfinishedCommand(dir);
            throw new StartException("there is no node in " + dir);
        }
        try (var part = AtomicFile.create(file);
                var node = StoppedNode.openToRead(dir)) {
            node.apply(node.committedThrough());
            try (var all = node.storage().view()) {
                write(all, node.head(), bytes -> write(part.channel(), bytes));
            }
            // This can fail too, so it happens before the backup gets its name.
            node.closeFiles();
            var summary = check(part.path());
            part.commit(false);
            OfflineSecurity.record(dir, node.lastMembership().security(), "backup",
                    "revision " + summary.revision());
            return summary;
        } catch (IOException | StorageException | IllegalStateException failed) {
            throw new StartException("cannot back up " + dir + ": " + failed.getMessage(), failed);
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

    @FunctionalInterface
    private interface Out {
        void write(byte[] bytes) throws IOException;
    }

    private static void write(View all, SnapshotHead head, Out out) throws IOException {
        var encoder = new TableFormat.Encoder(
                new TableFormat.Head(head.metadata(), head.encode()), all);
        for (var part = encoder.next(); part.length > 0; part = encoder.next())
            out.write(part);
    }

    private static void write(FileChannel out, byte[] bytes) throws IOException {
        for (var left = ByteBuffer.wrap(bytes); left.hasRemaining();)
            out.write(left);
    }

    /// Reads a whole backup.
    ///
    /// @throws DamagedException if it is damaged
    /// @throws IOException if it cannot be read
    public static Summary check(Path file) throws IOException {
        try (var in = new BufferedInputStream(Files.newInputStream(file), COPY_BYTES)) {
            return read(new Tee(in, null), (_, _) -> true);
        }
    }

    /// Returns the number of rows from the head of a backup. A large collection has many.
    ///
    /// @throws IOException if the file cannot be read, or is not a backup
    public static long countRows(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            return TableFormat.readHead(new Tee(in, null)).metadata().keys();
        } catch (StorageException damaged) {
            throw new IOException("not a backup: " + damaged.getMessage(), damaged);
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
            if (in.read(1).length > 0)
                throw new DamagedException("there is data after its end", null);
            var origin = SnapshotHead.decode(head.origin());
            var list = Membership.decode(origin.membership().payload());
            var metadata = head.metadata();
            long keys = Catalog.read(metadata.version(), catalogRow::get).allKeys(metadata.keys());
            return new Summary(list.cluster(), metadata, keys, in.bytes);
        } catch (StorageException | IllegalArgumentException damaged) {
            throw new DamagedException(String.valueOf(damaged.getMessage()), damaged);
        }
    }

    /// Creates a new one-node cluster, with a new cluster ID, from a backup. A marker in the folder
    /// shows that an earlier restore was interrupted; this one replaces it.
    ///
    /// @throws StartException if the folder contains anything else, or the backup is damaged; a
    ///                        failed restore leaves nothing in the folder
    public static Summary restore(Path file, ServerConfig config, NewCluster as,
            LongConsumer progress) throws StartException {
        var dir = config.dir();
        var old = membershipOf(file);
        var security = as.isOpen() ? SecurityRecord.NONE : OfflineSecurity.inherit(old.security());
        var settings = SecuritySettings.of(security);
        var addresses = (settings != null && settings.required() ? config.withAnyAddress() : config)
                .newNodeAddresses();
        refuseNode(dir);
        boolean isNew = !Files.exists(dir);
        var founding = Bootstrap
                .initialMembership(List.of(new Founder(dir, as.name(), addresses.http(),
                        addresses.peer())), as.voters())
                .withSecurity(security).withScripts(old.scripts());
        try {
            DataFolder.markRestore(dir);
            Folders.delete(dir.resolve(Tables.FOLDER));
            var summary = fillTables(file, config, founding, progress);
            // The log comes last, because a folder with a log counts as a node.
            try (var log = NewLogFolder.afterTables(dir,
                    new Identity(founding.members().getFirst().id(),
                            founding.cluster()),
                    founding.bootstrapEntry(), FoundedTables.LOG_BASE)) {
                Renames.run(log::putInPlace);
            }
            deleteMarkers(dir);
            OfflineSecurity.record(dir, security, "restore", "revision " + summary.revision()
                    + " of cluster " + summary.cluster());
            return summary;
        } catch (IOException | StorageException failed) {
            removeFailedRestore(dir, isNew);
            throw new StartException("cannot restore " + file + ": " + failed.getMessage(), failed);
        } catch (StartException | RuntimeException refused) {
            removeFailedRestore(dir, isNew);
            throw refused;
        }
    }

    /// Returns the security settings with which a cluster begins that is restored from this backup.
    ///
    /// @throws StartException if the file cannot be read, or is not a backup
    public static SecurityRecord securityOf(Path file) throws StartException {
        return OfflineSecurity.inherit(membershipOf(file).security());
    }

    private static Membership membershipOf(Path file) throws StartException {
        try (var in = Files.newInputStream(file)) {
            var origin = SnapshotHead.decode(TableFormat.readHead(new Tee(in, null)).origin());
            return Membership.decode(origin.membership().payload());
        } catch (IOException | StorageException | IllegalArgumentException unfit) {
            throw new StartException("cannot restore " + file + ": " + unfit.getMessage(), unfit);
        }
    }

    /// The markers mean nothing in a folder with a log. If they cannot be deleted, the next restore
    /// does it.
    private static void deleteMarkers(Path dir) {
        DataFolder.deleteRemovalNote(dir);
        try {
            DataFolder.unmarkRestore(dir);
        } catch (IOException ignored) {
            // See above.
        }
    }

    private static void refuseNode(Path dir) throws StartException {
        try {
            if (Bootstrap.isNode(dir)) {
                boolean done = DataFolder.isRestoreUnfinished(dir);
                if (done) DataFolder.unmarkRestore(dir);
                throw new StartException(dir + " holds a node already; "
                        + (done ? "an earlier restore created it" : "nothing was changed"));
            }
            if (Files.exists(dir.resolve(Tables.FOLDER)) && !DataFolder.isRestoreUnfinished(dir)) {
                throw new StartException(dir + " holds the tables of a node, and no log;"
                        + " nothing was changed");
            }
        } catch (IOException broken) {
            throw new StartException("cannot use " + dir + ": " + broken.getMessage(), broken);
        }
    }

    /// @param isNew whether the restore created the folder
    private static void removeFailedRestore(Path dir, boolean isNew) {
        try {
            if (Files.exists(dir.resolve(DataFolder.LOG)) && Bootstrap.isNode(dir)) return;
            Folders.delete(dir.resolve(Tables.FOLDER));
            DataFolder.unmarkRestore(dir);
            if (isNew) Files.delete(dir);
        } catch (IOException | StartException left) {
            // The marker stays, and the next restore begins with this cleanup.
        }
    }

    private static Summary fillTables(Path file, ServerConfig config, Membership founding,
            LongConsumer progress) throws IOException, StartException {
        try (var tables = Tables.open(config.dir(), config.storage());
                var in = new BufferedInputStream(Files.newInputStream(file), COPY_BYTES);
                var restore = tables.storage().restore()) {
            var count = counting(progress, _ -> true);
            var summary = read(new Tee(in, null), (key, value) -> {
                restore.put(key, value);
                return count.visit(key, value);
            });
            FoundedTables.install(founding, tables.storage(), restore, summary.metadata());
            return summary;
        }
    }

    /// Counts the bytes that it reads, and copies them to a file if there is one.
    private static final class Tee implements TableFormat.Source {
        private final InputStream in;
        private final @Nullable FileChannel out;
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
            return read;
        }
    }
}
