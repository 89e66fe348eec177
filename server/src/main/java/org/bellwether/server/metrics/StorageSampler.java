package org.bellwether.server.metrics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import org.bellwether.frontend.connections.ProcessUsage;
import org.bellwether.storage.rocksdb.RocksStatistics;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads the figures of the disks, of RocksDB and of the process. This may wait for a disk, so it never runs on the event loop.
final class StorageSampler {
    private static final Logger log = LoggerFactory.getLogger(StorageSampler.class);

    private final Path logDirectory;
    private final Path tablesDirectory;
    private final Supplier<@Nullable RocksStatistics> rocksDb;
    private final Map<String, Long> memory;

    StorageSampler(Metrics.Storage storage) {
        this.logDirectory = storage.logDirectory();
        this.tablesDirectory = storage.tablesDirectory();
        this.rocksDb = storage.rocksDb();
        this.memory = storage.memory();
    }

    void sample(Samples samples) {
        sampleDisk(samples, "log", logDirectory);
        sampleDisk(samples, "tables", tablesDirectory);
        var process = ProcessUsage.read();
        if (process != null) {
            samples.gauge("process_resident_memory_bytes", "Physical memory of the process.",
                    process.residentBytes());
            samples.counter("process_cpu_seconds_total", "CPU time of the process.",
                    process.userSeconds() + process.systemSeconds());
        }
        memory.forEach((part, bytes) -> {
            if (part.equals("limit")) {
                samples.gauge("bellwether_memory_limit_bytes",
                        "Memory limit of the node. Compare it with process_resident_memory_bytes.",
                        bytes);
            } else {
                samples.gauge("bellwether_memory_part_limit_bytes",
                        "Memory limit of one part of the node. The heap includes the row cache.",
                        bytes,
                        "part", part);
            }
        });
        var statistics = rocksDb.get();
        if (statistics != null) sampleRocksDb(samples, statistics);
    }

    /// @param before whose figures of the disk stay; null to measure them
    LoadHistory.Sizes sizes(LoadHistory.@Nullable Sizes before) {
        var process = ProcessUsage.read();
        long resident = process == null ? 0 : process.residentBytes();
        if (before != null)
            return new LoadHistory.Sizes(resident, before.disk(), before.diskFree());
        try {
            return new LoadHistory.Sizes(resident, size(logDirectory) + size(tablesDirectory),
                    Files.getFileStore(logDirectory).getUsableSpace());
        } catch (IOException unreadable) {
            return new LoadHistory.Sizes(resident, 0, 0);
        }
    }

    private void sampleDisk(Samples samples, String directory, Path path) {
        try {
            var disk = Files.getFileStore(path);
            samples.gauge("bellwether_disk_free_bytes",
                    "Free space on the disk of this directory.", disk.getUsableSpace(), "folder",
                    directory);
            samples.gauge("bellwether_disk_size_bytes", "Size of the disk of this directory.",
                    disk.getTotalSpace(), "folder", directory);
            samples.gauge("bellwether_disk_used_bytes", "Size of the files in this directory.",
                    size(path), "folder", directory);
        } catch (IOException unreadable) {
            log.debug("cannot measure the disk usage of {}: {}", path, unreadable.toString());
        }
    }

    /// Adds up the files in a directory and its subdirectories. The tables are not part of the log.
    private long size(Path directory) throws IOException {
        long bytes = 0;
        try (var files = Files.newDirectoryStream(directory)) {
            for (var file : files) {
                if (file.equals(tablesDirectory)) continue;
                bytes += Files.isDirectory(file) ? size(file) : Files.size(file);
            }
        } catch (NoSuchFileException deleted) {
            // RocksDB deletes files at any time.
        }
        return bytes;
    }

    private static void sampleRocksDb(Samples samples, RocksStatistics statistics) {
        samples.gauge("bellwether_rocksdb_memtable_bytes",
                "Commits that RocksDB holds in memory and has not written to files.",
                statistics.memtableBytes());
        samples.gauge("bellwether_rocksdb_block_cache_bytes", "Size of RocksDB's block cache.",
                statistics.blockCacheBytes());
        samples.gauge("bellwether_rocksdb_pending_compaction_bytes",
                "Estimated size of the files that RocksDB must still compact.",
                statistics.pendingCompactionBytes());
        samples.gauge("bellwether_rocksdb_level0_files",
                "Files that were written and not compacted yet.", statistics.level0Files());
    }
}
