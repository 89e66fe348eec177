package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.disk.FolderDisk;
import org.bellwether.log.LogCheck;
import org.bellwether.raft.Membership;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.DataFolder;
import org.bellwether.server.folder.JoinFiles;
import org.bellwether.server.folder.Tables;
import org.bellwether.server.folder.TablesOwner;
import org.bellwether.server.folder.WrongTablesFolder;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.rocksdb.Inspection;
import org.bellwether.storage.rocksdb.RocksConfig;
import org.bellwether.transport.SnapshotHead;

/// Reads all files of a stopped node, and changes nothing.
public final class FolderCheck {
    private final Path dir;
    private final LogCheck.Report log;
    private final List<String> findings = new ArrayList<>();

    /// @param summary  describes the node
    /// @param findings all damage, with file and offset; empty if there is none
    public record Report(String summary, List<String> findings) {}

    /// @param applied index of the last entry that the tables contain
    /// @param origin  describes the snapshot from which the tables were installed; empty if there
    ///                was none
    private record Found(String what, long applied, Bytes origin) {}

    private FolderCheck(Path dir, LogCheck.Report log) {
        this.dir = dir;
        this.log = log;
        for (var finding : log.findings())
            findings.add("log/" + finding);
    }

    /// @throws StartException if the folder has no node, or is in use
    public static Report run(Path dir) throws StartException {
        if (!Bootstrap.isNode(dir)) {
            Bootstrap.refuseUnfinishedCommand(dir);
            throw new StartException("there is no node in " + dir);
        }
        var disk = DataFolder.open(dir);
        try {
            return new FolderCheck(dir, LogCheck.run(disk)).run();
        } catch (IOException broken) {
            throw new StartException("cannot check " + dir + ": " + broken.getMessage(), broken);
        } finally {
            DataFolder.close(disk);
        }
    }

    private Report run() throws IOException {
        var tables = tables();
        compareWithLog(tables);
        return new Report(
                "node %s of cluster %s; %s; %s%s%s"
                        .formatted(log.identity().node(), log.identity().cluster(), describeLog(),
                                tables.what(), joinRecord(), describeRest()),
                List.copyOf(findings));
    }

    /// The end of a damaged log is unknown.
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

    private Found tables() throws IOException {
        var folder = dir.resolve(Tables.FOLDER);
        var kind = Tables.kindOf(folder);
        if (kind == null) {
            if (Files.exists(folder)) return new Found("no data yet in tables/", 0, Bytes.EMPTY);
            return new Found("no data yet", 0, Bytes.EMPTY);
        }
        return switch (kind) {
            case ROCKSDB -> {
                var found = Inspection.of(folder, RocksConfig.DEFAULT);
                for (var finding : found.findings())
                    findings.add("tables/" + finding);
                yield new Found(
                        "data on RocksDB, durable as of entry " + found.metadata().appliedIndex(),
                        found.metadata().appliedIndex(), found.origin());
            }
            case MEMORY -> {
                try (var disk = new FolderDisk(folder); var storage = new MemoryStorage(disk)) {
                    yield new Found("data in memory, saved as of entry " + storage.appliedIndex(),
                            storage.appliedIndex(), storage.origin());
                } catch (StorageException damaged) {
                    findings.add("tables/" + damaged.getMessage());
                    yield new Found("data in memory", 0, Bytes.EMPTY);
                }
            }
        };
    }

    /// Tables and log can be undamaged and still not belong together. A start refuses them then.
    private void compareWithLog(Found tables) {
        if (!findings.isEmpty() || !belongToThisCluster(tables)) return;
        if (tables.applied() < log.base()) {
            findings.add("tables/: it contains the log up to entry " + tables.applied()
                    + ", but the log begins at " + (log.base() + 1));
        } else if (tables.applied() > log.last() && !isRestartedBy(tables)) {
            findings.add("tables/: it contains the log up to entry " + tables.applied()
                    + ", but the log ends at " + log.last());
        }
    }

    private boolean belongToThisCluster(Found tables) {
        try {
            var theirs = TablesOwner.read(dir.resolve(Tables.FOLDER));
            if (theirs != null && !theirs.equals(log.identity().cluster())) {
                findings.add("tables/: it belongs to cluster " + theirs);
                return false;
            }
        } catch (IOException damaged) {
            findings.add("tables/" + TablesOwner.NAME + ": " + damaged.getMessage());
        }
        if (tables.origin().equals(Bytes.EMPTY)) return true;
        try {
            var origin = SnapshotHead.decode(tables.origin());
            var theirs = Membership.decode(origin.membership().payload()).cluster();
            if (theirs.equals(log.identity().cluster())) return true;
            findings.add("tables/: it belongs to cluster " + theirs);
        } catch (IllegalArgumentException damaged) {
            findings.add("tables/: its origin cannot be read: " + damaged.getMessage());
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
        } catch (IOException | IllegalArgumentException damaged) {
            findings.add(JoinFiles.MEMBERSHIP + ": " + damaged.getMessage());
            return "; a join record (the file 'seat')";
        }
    }

    /// Describes files that are not damaged, but worth knowing.
    private String describeRest() throws IOException {
        var notes = new StringBuilder();
        int kept = WrongTablesFolder.countIn(dir);
        if (kept > 0) {
            notes.append("; copies of diverged data in ").append(WrongTablesFolder.NAME)
                    .append("/: ").append(kept);
        }
        if (Files.exists(dir.resolve(DataFolder.OLD_LOG)))
            notes.append("; the log before a recovery in ").append(DataFolder.OLD_LOG)
                    .append('/');
        if (DataFolder.wasRemoved(dir, log.identity().node()))
            notes.append("; the node was removed from its cluster, and cannot be started");
        return notes.toString();
    }
}
