package org.bellwether.server.directory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.disk.Disk;
import org.bellwether.log.Recovered;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.node.log.LogReplay;
import org.bellwether.node.log.MismatchedTablesException;
import org.bellwether.raft.Membership;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.storage.CorruptStorageException;
import org.bellwether.storage.DropMark;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.StorageException;
import org.bellwether.storage.TableCorruption;
import org.bellwether.storage.TableCorruption.Severity;
import org.bellwether.storage.rocksdb.RocksStorage;
import org.bellwether.storage.rocksdb.StoredState;

/// Decides on which tables a node starts, and changes no file before that is decided.
///
/// | the tables | with peers | alone |
/// |---|---|---|
/// | are intact, or have a bad block that has stopped nothing | opened | opened |
/// | have a bad block that has stopped the node | placeholder | opened |
/// | have wrong rows, do not open, or end before the log begins | placeholder | refused |
/// | are missing altogether, belong to another cluster, or are ahead of the log | refused | refused |
///
/// A node on a [placeholder][Storage#corruptionAtStart] fetches new tables from another node.
///
/// The only voter counts as alone in the second case, because its learners may never have caught up.
record TablesAtStart(ServerConfig config, Recovered log, Membership membership, NodeId self) {

    Tables open() throws StartException {
        try {
            Tables.refuseOther(directory(), config.storage());
            // The mount point of a volume that is not mounted is an empty directory.
            if (Tables.kindOf(directory()) == null && !TablesOwner.exists(directory()))
                LogReplay.requireMatch(log, 0, Bytes.EMPTY);
            return openOrReplace();
        } catch (MismatchedTablesException mismatch) {
            throw new StartException("cannot start from " + config.dir() + ": "
                    + mismatch.getMessage() + RecoveryAdvice.forMismatchedTables(directory()),
                    mismatch);
        } catch (StorageException | IOException refused) {
            throw new StartException("cannot open the storage engine in " + directory() + ": "
                    + refused.getMessage() + RecoveryAdvice.afterFailedStart(refused), refused);
        }
    }

    private boolean hasPeers() {
        return membership.members().stream().anyMatch(member -> !member.id().equals(self));
    }

    private Path directory() {
        return config.dir().resolve(Tables.DIRECTORY);
    }

    private Tables openOrReplace() throws IOException {
        try {
            return switch (config.storage()) {
                case ROCKSDB -> openRocksDb();
                case MEMORY -> Tables.inMemory(directory(), this::load);
            };
        } catch (CorruptStorageException corrupt) {
            if (!hasPeers()) throw corrupt;
            return placeholder(TableCorruption.unusable(corrupt));
        } catch (MismatchedTablesException mismatch) {
            if (!hasPeers() || !mismatch.areBehind()) throw mismatch;
            if (Files.exists(directory().resolve(DropMark.NAME)))
                return placeholder(DropMark.CORRUPTION);
            return placeholder(new TableCorruption(Severity.UNUSABLE,
                    "the storage engine has lost entries that the log has compacted"));
        }
    }

    private Tables openRocksDb() {
        var stored = StoredState.read(directory(), config.rocksDb());
        LogReplay.requireMatch(log, stored.metadata().appliedIndex(), stored.origin());
        var corruption = stored.corruption();
        if (corruption != null && corruption.severity() == Severity.WRONG_ROWS)
            throw new CorruptStorageException("the data is corrupt: " + corruption.reason());
        if (corruption != null && membership.isSoleVoter(self))
            corruption = new TableCorruption(Severity.BAD_BLOCK, corruption.reason());
        return new Tables(RocksStorage.open(directory(), config.rocksDb(), corruption), null);
    }

    private MemoryStorage load(Disk disk) {
        var storage = new MemoryStorage(disk, MemoryBudget.ofProcess().heapBytes());
        LogReplay.requireMatch(log, storage.appliedIndex(), storage.origin());
        return storage;
    }

    private Tables placeholder(TableCorruption corruption) throws IOException {
        return switch (config.storage()) {
            case ROCKSDB ->
                new Tables(RocksStorage.open(directory(), config.rocksDb(), corruption), null);
            case MEMORY -> Tables.inMemory(directory(), disk -> MemoryStorage.placeholder(disk,
                    MemoryBudget.ofProcess().heapBytes(), corruption));
        };
    }
}
