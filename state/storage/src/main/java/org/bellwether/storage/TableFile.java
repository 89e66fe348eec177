package org.bellwether.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.bellwether.api.Bytes;
import org.bellwether.disk.Disk;
import org.bellwether.disk.Disk.DiskFile;
import org.bellwether.disk.FileScanner;
import org.jspecify.annotations.Nullable;

/// Saves all rows in one file in the [TableFormat]. The new file is synced and then renamed, so there is always a
/// complete one.
final class TableFile {
    static final String NAME = "tables";

    private final Disk disk;
    private volatile long bytes;

    TableFile(Disk disk) {
        this.disk = disk;
    }

    /// @throws StorageFullException if the disk is full; the previous file is unchanged
    void write(View view, Bytes origin) {
        try {
            disk.replace(NAME, file -> write(file, view, origin));
            DropMark.delete(disk);
            measure();
        } catch (Disk.DiskFullException full) {
            throw new StorageFullException("no space to save the data to disk", full);
        } catch (IOException failed) {
            throw new StorageException("cannot save the data to disk: " + failed.getMessage(),
                    failed);
        }
    }

    /// Reads the size of the saved file, for [#bytes].
    void measure() {
        try {
            if (!disk.names().contains(NAME)) return;
            try (var file = disk.open(NAME)) {
                bytes = file.size();
            }
        } catch (IOException unreadable) {
            // The size only decides whether deleting the file is worthwhile.
        }
    }

    /// On any thread.
    long bytes() {
        return bytes;
    }

    /// On any thread. A disk that cannot tell shows its lack of space in a write.
    long freeBytes() {
        try {
            return disk.usableBytes();
        } catch (IOException unknown) {
            return Long.MAX_VALUE;
        }
    }

    void delete() {
        try {
            if (disk.names().contains(NAME)) disk.delete(NAME);
            bytes = 0;
            disk.syncNames();
            DropMark.write(disk);
        } catch (Disk.DiskFullException full) {
            throw new StorageFullException("no space to delete the stored data", full);
        } catch (IOException failed) {
            throw new StorageException("cannot delete the stored data: " + failed.getMessage(),
                    failed);
        }
    }

    private static void write(DiskFile file, View view, Bytes origin) throws IOException {
        var encoder = new TableFormat.Encoder(new TableFormat.Head(view.metadata(), origin), view);
        long at = 0;
        for (var part = encoder.next(); part.length > 0; part = encoder.next()) {
            file.write(new ByteBuffer[]{ByteBuffer.wrap(part)}, at);
            at += part.length;
        }
    }

    /// Reads the saved rows, and deletes the rest of an unfinished write.
    ///
    /// @return null if no rows were saved yet
    /// @throws StorageException if the file is corrupt or has an unknown format version
    TableFormat.@Nullable Head read(View.Visitor visitor) {
        try {
            disk.deleteUnfinished(NAME);
            if (!disk.names().contains(NAME)) return null;
            // The last process may have ended right after its rename. The log is compacted up to these rows.
            disk.syncNames();
            try (var file = disk.open(NAME)) {
                return TableFormat.read(source(file), visitor);
            }
        } catch (IOException failed) {
            throw new StorageException("cannot read the stored data: " + failed.getMessage(),
                    failed);
        } catch (CorruptStorageException corrupt) {
            throw new CorruptStorageException("file " + NAME + ", " + corrupt.getMessage(),
                    corrupt);
        } catch (StorageException strange) {
            throw new StorageException("file " + NAME + ", " + strange.getMessage(), strange);
        }
    }

    /// Returns why the saved file is corrupt on the disk, or null. On any thread.
    @Nullable
    String findCorruption(Runnable pause) {
        try {
            return FileScanner.findCorruption(() -> disk.openUncached(NAME), pause,
                    TableFormat::verify);
        } catch (IOException failed) {
            throw new StorageException("cannot read the stored data: " + failed.getMessage(),
                    failed);
        }
    }

    private static TableFormat.Source source(DiskFile file) throws IOException {
        long size = file.size();
        long[] at = {0};
        return count -> {
            var bytes = new byte[(int) Math.min(count, size - at[0])];
            file.read(ByteBuffer.wrap(bytes), at[0]);
            at[0] += bytes.length;
            return bytes;
        };
    }
}
