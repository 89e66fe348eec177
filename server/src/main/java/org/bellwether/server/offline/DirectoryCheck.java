package org.bellwether.server.offline;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.disk.DirectoryDisk;
import org.bellwether.disk.Disk;
import org.bellwether.log.CorruptLogException;
import org.bellwether.log.LogCheck;
import org.bellwether.log.ReadableLog;
import org.bellwether.raft.Membership;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.JoinFiles;
import org.bellwether.server.directory.Tables;
import org.bellwether.server.directory.TablesOwner;
import org.bellwether.server.directory.WrongTablesDirectory;
import org.bellwether.storage.DropMark;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableFormat;
import org.bellwether.storage.rocksdb.Inspection;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.bellwether.transport.SnapshotHead;

/// Reads all files of a stopped node, and changes nothing.
public final class DirectoryCheck {
    private final Path dir;
    private final LogCheck.Report log;
    private final List<String> findings = new ArrayList<>();

    /// @param summary  describes the node
    /// @param findings all corruption, with file and offset; empty if there is none
    /// @param hasTornTail whether the log ends in unreadable bytes, as it may after a power failure
    public record Report(String summary, List<String> findings, boolean hasTornTail) {
        Report(String summary, List<String> findings) {
            this(summary, findings, false);
        }
    }

    /// @param applied index of the last entry that the tables contain
    /// @param origin  describes the snapshot from which the tables were installed; empty if there
    ///                was none
    private record Found(String what, long applied, Bytes origin) {}

    private DirectoryCheck(Path dir, LogCheck.Report log) {
        this.dir = dir;
        this.log = log;
        for (var finding : log.findings())
            findings.add("log/" + finding);
    }

    /// @throws StartException if the directory has no node, or is in use
    public static Report run(Path dir) throws StartException {
        if (!Bootstrap.isNode(dir)) {
            Bootstrap.refuseUnfinishedCommand(dir);
            var findings = SmallFilesCheck.ofJoin(dir);
            if (!findings.isEmpty()) return new Report("a node that has not joined yet", findings);
            throw noNodeIn(dir);
        }
        var disk = DataDirectory.open(dir);
        try {
            return run(dir, disk);
        } catch (IOException broken) {
            throw new StartException("cannot check " + dir + ": " + broken.getMessage(), broken);
        } finally {
            DataDirectory.close(disk);
        }
    }

    /// `bell redis-server` keeps its node in a subdirectory of the `--dir` that it is given.
    static StartException noNodeIn(Path dir) {
        var nested = dir.resolve("bellwether");
        return new StartException("there is no node in " + dir
                + (Files.isDirectory(nested.resolve(DataDirectory.LOG))
                        ? ", but there is one in its subdirectory: use --dir " + nested
                        : ""));
    }

    private static Report run(Path dir, Disk disk) throws IOException {
        try {
            return new DirectoryCheck(dir, LogCheck.run(disk)).run();
        } catch (CorruptLogException ballot) {
            var identity = new ReadableLog(disk).identity();
            if (identity != null)
                return new DirectoryCheck(dir, LogCheck.withoutBallot(disk, identity, ballot))
                        .run();
            var findings = new ArrayList<>(List.of("log/" + ballot.getMessage()));
            var tables = tables(dir, findings);
            findings.addAll(SmallFilesCheck.findingsIn(dir));
            return new Report("a node whose log cannot be read; " + tables.what(), findings);
        }
    }

    /// Reads all files and rows of a stopped node's tables, and returns what is wrong with them.
    public static List<String> corruptionOfTables(Path dir) {
        var findings = new ArrayList<String>();
        try {
            tables(dir, findings);
            return findings;
        } catch (IOException inUse) {
            // The caller's own access to the tables reports that.
            return List.of();
        }
    }

    private Report run() throws IOException {
        var tables = tables(dir, findings);
        compareWithLog(tables);
        findings.addAll(SmallFilesCheck.findingsIn(dir));
        return new Report(
                "node %s of cluster %s; %s; %s%s%s"
                        .formatted(log.identity().node(), log.identity().cluster(), describeLog(),
                                tables.what(), joinRecord(), describeRest()),
                List.copyOf(findings), log.torn() != null);
    }

    /// The end of a corrupt log is unknown.
    private String describeLog() {
        if (!log.findings().isEmpty()) {
            return "%d log entries can be read, %d bytes".formatted(log.entries(),
                    log.bytes());
        }
        long entries = log.last() - log.base();
        var range = entries == 0
                ? "and begins after entry " + log.base()
                : "%d to %d".formatted(log.base() + 1, log.last());
        return "the log has %d entries, %s, %d bytes%s".formatted(entries, range, log.bytes(),
                log.torn() == null
                        ? ""
                        : ", followed by an unreadable tail, which the next start truncates (log/"
                                + log.torn() + ")");
    }

    private static Found tables(Path dir, List<String> findings) throws IOException {
        var directory = dir.resolve(Tables.DIRECTORY);
        var kind = Tables.kindOf(directory);
        if (kind == null) {
            if (Files.exists(directory)) return new Found("no data yet in tables/", 0, Bytes.EMPTY);
            return new Found("no data yet", 0, Bytes.EMPTY);
        }
        // Tables that are in use, or that this user may not open, are not corrupt.
        new DirectoryDisk(directory).close();
        return switch (kind) {
            case ROCKSDB -> {
                var found = Inspection.of(directory, RocksConfig.DEFAULT);
                for (var finding : found.findings())
                    findings.add(
                            (finding.startsWith("state-") ? "tables/" : "tables/: ") + finding);
                yield new Found(
                        "data on RocksDB, durable as of entry " + found.metadata().appliedIndex(),
                        found.metadata().appliedIndex(), found.origin());
            }
            case MEMORY -> {
                try (var in = new BufferedInputStream(
                        Files.newInputStream(directory.resolve(Tables.MEMORY_FILE)))) {
                    var head = TableFormat.read(in::readNBytes, (_, _) -> true);
                    long applied = head.metadata().appliedIndex();
                    yield new Found("data in memory, saved as of entry " + applied, applied,
                            head.origin());
                } catch (StorageException | IOException corrupt) {
                    findings.add("tables/file " + Tables.MEMORY_FILE + ", " + corrupt.getMessage());
                    yield new Found("data in memory", 0, Bytes.EMPTY);
                }
            }
        };
    }

    /// Tables and log can be intact and still not belong together. A start refuses them then.
    private void compareWithLog(Found tables) {
        if (!findings.isEmpty() || !belongToThisCluster(tables)) return;
        if (tables.applied() < log.base()
                && Files.exists(dir.resolve(Tables.DIRECTORY).resolve(DropMark.NAME))) {
            findings.add("tables/: " + DropMark.CORRUPTION.reason()
                    + ". Start it, and it gets a new copy");
        } else if (tables.applied() < log.base()) {
            findings.add("tables/: it contains the log up to entry " + tables.applied()
                    + ", but the log begins at " + (log.base() + 1));
        } else if (tables.applied() > log.last() && !isRestartedBy(tables)) {
            findings.add("tables/: it contains the log up to entry " + tables.applied()
                    + ", but the log ends at " + log.last());
        }
    }

    private boolean belongToThisCluster(Found tables) {
        try {
            var theirs = TablesOwner.read(dir.resolve(Tables.DIRECTORY));
            if (theirs != null && !theirs.equals(log.identity().cluster())) {
                findings.add("tables/: it belongs to cluster " + theirs);
                return false;
            }
        } catch (IOException corrupt) {
            findings.add("tables/" + TablesOwner.NAME + ": " + corrupt.getMessage());
        }
        if (tables.origin().equals(Bytes.EMPTY)) return true;
        try {
            var origin = SnapshotHead.decode(tables.origin());
            var theirs = Membership.decode(origin.membership().payload()).cluster();
            if (theirs.equals(log.identity().cluster())) return true;
            findings.add("tables/: it belongs to cluster " + theirs);
        } catch (IllegalArgumentException corrupt) {
            findings.add("tables/: its origin cannot be read: " + corrupt.getMessage());
        }
        return false;
    }

    /// Whether the node stopped while it installed a snapshot. The next start then begins the log
    /// anew after the snapshot.
    private static boolean isRestartedBy(Found tables) {
        return !tables.origin().equals(Bytes.EMPTY) && SnapshotHead.decode(tables.origin())
                .position().index() == tables.applied();
    }

    private String joinRecord() {
        if (!Files.exists(dir.resolve(JoinFiles.MEMBERSHIP))) return "";
        try {
            return new JoinFiles(dir).read(log.identity()) == null
                    ? "; a join record (the file 'seat') that does not list it"
                    : "; a join record (the file 'seat')";
        } catch (IOException | IllegalArgumentException corrupt) {
            findings.add(JoinFiles.MEMBERSHIP + ": " + corrupt.getMessage());
            return "; a join record (the file 'seat')";
        }
    }

    /// Describes files that are not corrupt, but worth knowing.
    private String describeRest() throws IOException {
        var notes = new StringBuilder();
        int kept = WrongTablesDirectory.countIn(dir);
        if (kept > 0) {
            notes.append("; copies of diverged data in ").append(WrongTablesDirectory.NAME)
                    .append("/: ").append(kept);
        }
        if (Files.exists(dir.resolve(DataDirectory.OLD_LOG)))
            notes.append("; the log before a recovery in ").append(DataDirectory.OLD_LOG)
                    .append('/');
        if (Files.isReadable(dir.resolve("removed"))
                && DataDirectory.wasRemoved(dir, log.identity().node()))
            notes.append("; the node was removed from its cluster, and cannot be started");
        if (Files.exists(dir.resolve("copy")))
            notes.append("; a start has found this directory to be a copy (the file 'copy')");
        return notes.toString();
    }
}
