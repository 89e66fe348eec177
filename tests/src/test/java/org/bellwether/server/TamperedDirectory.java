package org.bellwether.server;

import java.nio.file.Path;
import org.bellwether.api.Bytes;
import org.bellwether.api.Versioned;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.offline.OfflineTools;
import org.bellwether.storage.TableChecksum;

/// Changes a value in the tables of a stopped node.
public final class TamperedDirectory {
    private TamperedDirectory() {}

    /// Like a faulty disk: the checksum of the tables does not match, and only a full read shows it.
    public static void rot(Path dir, String key, String value) throws Exception {
        change(dir, key, value, false);
    }

    /// Like a wrong apply: the checksum matches the changed tables.
    public static void misapply(Path dir, String key, String value) throws Exception {
        change(dir, key, value, true);
    }

    private static void change(Path dir, String key, String value, boolean counted)
            throws Exception {
        try (var node = OfflineTools.open(dir, StorageKind.ROCKSDB)) {
            node.apply(Long.MAX_VALUE);
            var storage = node.storage();
            try (var all = storage.view(); var restore = storage.restore()) {
                var sum = new TableChecksum.Sum();
                all.scan(Bytes.EMPTY, (each, its) -> {
                    var row = each.equals(Bytes.utf8(key))
                            ? new Versioned(Bytes.utf8(value), its.created(), its.modified(),
                                    its.version())
                            : its;
                    restore.put(each, row);
                    return sum.visit(each, row);
                });
                var mark = storage.metadata();
                restore.finish(counted ? mark.withChecksum(sum.checksum()) : mark,
                        storage.origin());
                storage.install(restore);
            }
            try (var now = storage.view()) {
                storage.flush(now);
            }
        }
    }
}
