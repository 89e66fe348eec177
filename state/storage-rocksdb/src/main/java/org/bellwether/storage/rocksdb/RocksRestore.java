package org.bellwether.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.disk.Directories;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.Restore;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileWriter;

/// Builds a new database from sorted rows. They need no memtables and no compaction: they are written directly to
/// sorted files, which the database then takes over.
final class RocksRestore implements Restore {
    private static final long PART_BYTES = 64 << 20;

    private final RocksStorage owner;
    private final long number;
    private final Path directory;
    private final List<String> parts = new ArrayList<>();
    private final EnvOptions environment = new EnvOptions();
    private final Options options;
    private @Nullable SstFileWriter part;
    private long partBytes;
    private @Nullable Bytes last;
    private @Nullable Database database;
    private boolean splitsLargeRows;
    private boolean finishing;
    private boolean finished;
    private boolean isPlaceholder;
    private boolean ended;

    RocksRestore(RocksStorage owner, long number, Path directory, Options options) {
        this.owner = owner;
        this.number = number;
        this.directory = directory;
        this.options = options;
        try {
            Files.createDirectories(directory.resolve(TablesDirectory.PARTS));
        } catch (IOException failed) {
            close();
            throw RocksFailures.translate("cannot restore into " + directory, failed);
        }
    }

    @Override
    public synchronized void setRulesVersion(int version) {
        splitsLargeRows = version >= LargeRows.RULES_VERSION;
    }

    @Override
    public synchronized void put(Bytes key, Versioned value) {
        requireFilling();
        if (last != null && key.compareTo(last) <= 0) {
            throw new IllegalArgumentException(
                    "key '" + key + "' does not come after '" + last + "'");
        }
        try {
            var into = part;
            if (into == null || partBytes >= PART_BYTES) into = nextPart();
            boolean isSplit = splitsLargeRows && LargeRows.isLarge(value);
            if (isSplit) database().putParts(key, value);
            var row = isSplit ? LargeRows.head(value) : Rows.value(value);
            into.put(Rows.key(key), row);
            partBytes += key.length() + row.length;
            if (value.expires() != Versioned.NEVER)
                database().putExpiry(new ExpiryRow(value.expires(), key));
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot restore into " + directory, failed);
        }
        last = key;
    }

    private SstFileWriter nextPart() throws RocksDBException {
        endPart();
        var path = directory.resolve(TablesDirectory.PARTS)
                .resolve("%08d.sst".formatted(parts.size()))
                .toString();
        var next = new SstFileWriter(environment, options);
        part = next;
        next.open(path);
        parts.add(path);
        partBytes = 0;
        return next;
    }

    private void endPart() throws RocksDBException {
        var ending = part;
        if (ending == null) return;
        part = null;
        try (ending) {
            ending.finish();
        }
    }

    @Override
    public synchronized void finish(CommitMetadata metadata, Bytes origin) {
        requireFilling();
        finishing = true;
        try {
            endPart();
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot restore into " + directory, failed);
        }
        for (var each : parts)
            verify(each);
        database().ingest(parts, metadata, origin);
        try {
            Directories.delete(directory.resolve(TablesDirectory.PARTS)); // emptied: its files have moved
            Directories.sync(directory);
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot clean up " + directory, failed);
        }
        finished = true;
    }

    /// Ends without rows, and keeps the mark of an unfinished state. A failure closes this.
    synchronized RocksRestore asPlaceholder() {
        try {
            var _ = database();
        } catch (StorageException failed) {
            close();
            throw failed;
        }
        finishing = true;
        finished = true;
        isPlaceholder = true;
        return this;
    }

    synchronized boolean isPlaceholder() {
        return isPlaceholder;
    }

    /// RocksDB does not verify the files that it takes over.
    private void verify(String path) {
        try (var reader = new SstFileReader(options)) {
            reader.open(path);
            reader.verifyChecksum();
        } catch (RocksDBException bad) {
            var failure = RocksFailures.translate("the restored data cannot be read back", bad);
            throw new CorruptStorageException(String.valueOf(failure.getMessage()), bad);
        }
    }

    /// Created on first use, because expiry times do not arrive in their order.
    private Database database() {
        var opened = database;
        if (opened == null) {
            opened = owner.open(number, true);
            database = opened;
        }
        return opened;
    }

    private void requireFilling() {
        if (ended || finishing) throw new IllegalStateException("the restore has ended");
    }

    /// Returns the database for the installation; can be called once.
    synchronized Database take(RocksStorage by) {
        if (by != owner) throw new IllegalStateException("this restore belongs to another storage");
        var result = database;
        if (result == null || !finished || ended) {
            throw new IllegalStateException("this restore is not finished, or has ended");
        }
        ended = true;
        database = null;
        releaseResources();
        return result;
    }

    private void releaseResources() {
        options.close();
        environment.close();
        owner.references.release();
    }

    @Override
    public synchronized void close() {
        if (ended) return;
        ended = true;
        if (part != null) part.close();
        if (database != null) database.references.release();
        try {
            owner.directory().remove(number);
        } finally {
            releaseResources();
        }
    }
}
