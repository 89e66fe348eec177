package org.bellwether.archive.importing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.archive.resp.KeyCounter;
import org.bellwether.archive.resp.ServerError;
import org.bellwether.archive.resp.SnapshotRequest;
import org.bellwether.redis.dump.RdbFileReader;
import org.bellwether.redis.rdb.RdbFormatException;

/// `bell import --check`: reads a whole source, and names each key that would not fit. It needs no cluster.
public final class ImportCheck {
    private final KeyRules rules;
    private final ImportReporter reporter;
    private final KeyCounter counter = new KeyCounter();
    private final RdbFileReader.Visitor visitor;
    private long unfitKeys;

    public ImportCheck(List<Bytes> excluded, ImportReporter reporter) {
        this.rules = new KeyRules(excluded);
        this.reporter = reporter;
        this.visitor = rules.checking(counter, why -> {
            unfitKeys++;
            reporter.say(why);
        });
    }

    /// @throws ImportException unless all keys fit
    public void of(Path file) {
        FileImport.read(file, visitor,
                (progress, share) -> reporter
                        .progress(progress.describe("checking", counter.keys, share)));
        end();
    }

    /// @param scans whether the source is scanned, although it may send a snapshot
    /// @throws ImportException unless all keys fit
    public void of(RedisSource source, boolean scans) {
        for (var shard : source.shards()) {
            try {
                if (scans || !readsSnapshot(shard)) scan(shard);
            } catch (IOException failed) {
                throw ImportException.unavailable("cannot read " + shard, failed);
            } catch (RdbFormatException unknown) {
                throw ImportException
                        .refused("the snapshot of " + shard + ", " + unknown.getMessage()
                                + "; with --scan, the check goes on behind such a key");
            }
        }
        end();
    }

    private boolean readsSnapshot(RedisSource.Shard shard) throws IOException {
        try (var server = shard.connect()) {
            SnapshotRequest.read(server, visitor);
            return true;
        } catch (ServerError refused) {
            if (!refused.hasCode("ERR", "NOPERM")) throw refused;
            reporter.say(shard + " allows no replica, so an import would scan its keys");
            return false;
        }
    }

    private void scan(RedisSource.Shard shard) throws IOException {
        try (var server = shard.connect()) {
            var dumps = new KeyDumps(server, shard.version());
            KeyPages.ofServer(server, (database, keys) -> {
                dumps.read(database, keys, visitor);
                reporter.progress("checking: %,d keys".formatted(counter.keys));
            });
        }
    }

    private void end() {
        long excluded = rules.excludedKeys.sum();
        var fitting = "%,d keys fit".formatted(counter.keys)
                + (excluded == 0 ? "" : ", and --exclude leaves out %,d".formatted(excluded));
        if (unfitKeys > 0) {
            throw ImportException
                    .refused("%s; %,d do not. Delete them, or leave them out with --exclude PATTERN"
                            .formatted(fitting, unfitKeys));
        }
        reporter.say(fitting + "; nothing was changed");
    }
}
