package org.bellwether.storage.rocksdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.bellwether.disk.FileScanner;
import org.bellwether.disk.UncachedFile;
import org.bellwether.storage.CorruptFile;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/// Verifies the files of an open database on the disk, past the page cache and the block cache.
/// RocksDB replaces files at any time, so a file counts as corrupt only if it still is in use, and
/// fails a second time.
final class FileVerifier {
    /// RocksDB reads the partitions of a filter only into a cache.
    private static final long CACHE_BYTES = 1 << 20;
    // The `MANIFEST` has RocksDB's log format: blocks of records, each with a masked CRC32C of its
    // type and content.
    private static final int MANIFEST_BLOCK_BYTES = 32 << 10;
    private static final int RECORD_HEADER_BYTES = 7;
    private static final int CRC_ROTATION = 15;
    private static final int CRC_MASK = 0xa282ead8;

    private final TablesDirectory directory;
    private final RocksDB db;
    private final Path state;
    private final RocksConfig config;
    private final Runnable pause;

    /// The caller holds a reference to the database.
    FileVerifier(TablesDirectory directory, Database database, RocksConfig config, Runnable pause) {
        this.directory = directory;
        this.db = database.db();
        this.state = directory.state(database.number());
        this.config = config.withCacheBytes(CACHE_BYTES);
        this.pause = pause;
    }

    List<CorruptFile> run() {
        var found = new ArrayList<CorruptFile>();
        try {
            var ofActive = directory.verifyActive() == null ? null : directory.verifyActive();
            if (ofActive != null) found.add(new CorruptFile(ofActive, true));
            var ofManifest = verifyManifest() == null ? null : verifyManifest();
            if (ofManifest != null) found.add(new CorruptFile(ofManifest, false));
            for (var file : db.getLiveFilesMetaData()) {
                if (verifySorted(file) == null) continue;
                var reason = verifySorted(file);
                if (reason != null && isLive(file))
                    found.add(new CorruptFile(pathOf(file) + ": " + reason, false));
            }
            return found;
        } catch (IOException failed) {
            throw RocksFailures.translate("cannot verify " + state, failed);
        } catch (RocksDBException failed) {
            throw RocksFailures.translate("cannot verify " + state, failed);
        }
    }

    /// Returns why a small file does not have this content on the disk, or null.
    static @Nullable String compare(Path file, String content) throws IOException {
        var expected = ByteBuffer.wrap(content.getBytes(US_ASCII));
        var reason = FileScanner.findCorruption(() -> UncachedFile.open(file), () -> {}, in -> {
            if (in.size() != expected.remaining()
                    || !in.read(expected.remaining()).equals(expected))
                throw new IOException("its content has changed");
        });
        return reason == null ? null : file + ": " + reason;
    }

    /// Also verifies the file `CURRENT`, which names it.
    private @Nullable String verifyManifest() throws IOException, RocksDBException {
        var live = db.getLiveFiles(false);
        var name = live.files.stream().filter(file -> file.startsWith("/MANIFEST-")).findFirst()
                .orElseThrow().substring(1);
        var file = state.resolve(name);
        var reason = FileScanner.findCorruption(() -> UncachedFile.open(file), pause,
                in -> verifyRecords(in, live.manifestFileSize));
        return reason == null
                ? compare(state.resolve("CURRENT"), name + "\n")
                : file + ": " + reason;
    }

    private static void verifyRecords(FileScanner in, long end) throws IOException {
        while (in.position() < end) {
            long at = in.position();
            int left = (int) (MANIFEST_BLOCK_BYTES - at % MANIFEST_BLOCK_BYTES);
            if (left < RECORD_HEADER_BYTES) {
                in.read(left);
                continue;
            }
            var header = in.read(RECORD_HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            int masked = header.getInt();
            int length = Short.toUnsignedInt(header.getShort());
            var crc = new CRC32C();
            crc.update(header);
            if (Integer.rotateRight(in.checksum(crc, length), CRC_ROTATION) + CRC_MASK != masked)
                throw new IOException("offset " + at + ": a record fails its checksum");
        }
    }

    /// RocksDB verifies a file in one call, so that is the smallest slice.
    private @Nullable String verifySorted(LiveFileMetaData file)
            throws IOException, RocksDBException {
        pause.run();
        var path = pathOf(file);
        try (var tuning = new Tuning(config);
                var options = tuning.options();
                var reader = new SstFileReader(
                        options.setUseDirectReads(UncachedFile.bypassesCache(path)))) {
            long bytes = Files.size(path);
            if (bytes != file.size()) return "it has " + bytes + " bytes instead of " + file.size();
            reader.open(path.toString());
            reader.verifyChecksum();
            return null;
        } catch (NoSuchFileException missing) {
            return "it is missing";
        } catch (RocksDBException failed) {
            if (Files.notExists(path)) return "it is missing";
            if (RocksFailures.isCorruption(failed)) return String.valueOf(failed.getMessage());
            throw failed;
        }
    }

    private Path pathOf(LiveFileMetaData file) {
        return state.resolve(file.fileName().substring(1));
    }

    private boolean isLive(LiveFileMetaData file) {
        return db.getLiveFilesMetaData().stream()
                .anyMatch(live -> live.fileName().equals(file.fileName()));
    }
}
