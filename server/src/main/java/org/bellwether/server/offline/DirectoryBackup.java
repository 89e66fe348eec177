package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.bellwether.log.CorruptLogException;
import org.bellwether.node.log.MismatchedTablesException;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.AtomicFile;
import org.bellwether.server.directory.BackupFile;
import org.bellwether.server.directory.BackupFile.Summary;
import org.bellwether.server.directory.Bootstrap;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.StorageException;

/// Backs up a node that is not running.
public final class DirectoryBackup {
    private DirectoryBackup() {}

    /// Writes a backup of a stopped node, with all that it knows to be committed. The node stays
    /// unchanged.
    ///
    /// @param warnings gets a text if the backup leaves out entries of the log
    /// @throws StartException if the directory has no node, or is in use or corrupt
    public static Summary write(Path dir, Path file, Consumer<String> warnings)
            throws StartException {
        if (!Bootstrap.isNode(dir)) {
            Bootstrap.refuseUnfinishedCommand(dir);
            throw DirectoryCheck.noNodeIn(dir);
        }
        try (var part = AtomicFile.createOutput(file);
                var scratch = ScratchDirectory.beside(file);
                var node = StoppedNode.openToRead(dir, scratch.path())) {
            node.apply(node.committedThrough());
            long leftOut = node.recovered.last().index() - node.storage().appliedIndex();
            try (var all = node.storage().view()) {
                BackupFile.write(all, node.head(), part);
            }
            // This can fail too, so it happens before the backup gets its name.
            node.closeFiles();
            var summary = BackupFile.check(part.path());
            part.commit(false);
            OfflineSecurity.record(dir, node.lastMembership().security(), "backup",
                    "revision " + summary.revision());
            if (leftOut > 0) {
                warnings.accept("the backup leaves out the last " + leftOut
                        + " log entries, which the node"
                        + " does not know to be committed. They may hold acknowledged writes:"
                        + " start the node and back it up, or use `bell recover` if its cluster is lost");
            }
            return summary;
        } catch (IOException | StorageException | IllegalStateException failed) {
            throw new StartException("cannot back up " + dir + ": " + failed.getMessage()
                    + adviceAfter(failed, dir), failed);
        } catch (StartException refused) {
            var advice = adviceAfter(refused, dir);
            throw advice.isEmpty()
                    ? refused
                    : new StartException(refused.getMessage() + advice, refused);
        }
    }

    private static String adviceAfter(Throwable failure, Path dir) {
        for (var cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof CorruptStorageException || cause instanceof CorruptLogException
                    || cause instanceof BackupFile.CorruptionException
                    || cause instanceof MismatchedTablesException)
                return ". The node's data is corrupt. " + PartialBackup.adviceFor(dir);
        }
        // A missing table file looks like any other error of the disk.
        return DirectoryCheck.corruptionOfTables(dir).isEmpty()
                ? ""
                : ". The node's data is corrupt. " + PartialBackup.adviceFor(dir);
    }
}
