package org.bellwether.server.offline;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.bellwether.api.Command;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Settings;
import org.bellwether.archive.importing.commands.ImportedCommand;
import org.bellwether.archive.importing.files.DirectImport;
import org.bellwether.machine.Machine;
import org.bellwether.machine.WriteHost;
import org.bellwether.machine.WriteLimits;
import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.memory.MemoryBudget;
import org.bellwether.node.log.EntryReplay;
import org.bellwether.redis.ImportedSteps;
import org.bellwether.redis.RedisCommands;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.request.RulesVersion;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.DataDirectory;
import org.bellwether.server.directory.Tables;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.Stamp;
import org.bellwether.storage.Storage;
import org.bellwether.storage.StorageFullException;
import org.bellwether.storage.View;
import org.jspecify.annotations.Nullable;

/// Writes imported data straight into the tables of a new one-node cluster that has never run. No replica,
/// watch or backup exists yet, so nothing needs the entries. Until [#finish] has returned, no node may
/// start from the directory.
public final class FirstData implements DirectImport.Target, AutoCloseable {
    private static final String NOTE = "first data";
    /// No memory account limits the cache here, and it needs only the collections that are growing.
    private static final int CACHE_SHARE = 8;

    private final StoppedNode node;
    private final Storage storage;
    private final Machine machine;
    private final EntryReplay replay;
    private final WriteLimits limits;

    private FirstData(StoppedNode node, ServerConfig config) {
        this.node = node;
        this.storage = node.storage();
        this.machine = new Machine(storage, RedisCommands.ALL, RulesVersion.NEWEST, config.limits(),
                config.memory().commandBytes());
        this.replay = new EntryReplay(storage, machine);
        this.limits = new WriteLimits(
                config.limits().forHeapOf(MemoryBudget.ofProcess().heapBytes()),
                config.limits().valueBytesMax());
    }

    public static FirstData open(ServerConfig config) throws StartException, IOException {
        var dir = config.dir();
        var rocksDb = config.rocksDb().withRowBytes(config.rocksDb().rowBytes() / CACHE_SHARE);
        var node = StoppedNode.open(dir, dir.resolve(DataDirectory.LOG),
                _ -> Tables.open(dir.resolve(Tables.DIRECTORY), config.storage(), rocksDb));
        try {
            node.apply(Long.MAX_VALUE);
            FoundedTables.raiseRules(node.storage());
            var data = new FirstData(node, config);
            data.setNote(NOTE);
            return data;
        } catch (IOException | RuntimeException failed) {
            node.close();
            throw failed;
        }
    }

    /// The note keeps keys from expiring, as a later command of an AOF may renew them.
    private void setNote(String text) throws IOException {
        replay.configure(settings -> settings.withNote(Settings.IMPORT, text));
    }

    @Override
    public @Nullable String write(List<ImportedCommand> commands) {
        long millis = System.currentTimeMillis();
        var steps = new ArrayList<Command.Plain>(commands.size());
        try {
            for (var each : commands) {
                var step = ImportedSteps.of(each.database(), millis,
                        Arguments.of(each.words().toArray(byte[][]::new)));
                if (step != null) steps.add(step);
            }
        } catch (CommandError invalid) {
            return invalid.getMessage();
        }
        var outcome = perform(new NoteEdit(Settings.IMPORT, NOTE, NOTE, steps), millis);
        return outcome instanceof Outcome.Applied ? null : OutcomeErrors.of(outcome);
    }

    private Outcome perform(Command command, long millis) {
        var unfit = limits.requests().check(command);
        if (unfit != null) return new Outcome.Refused(unfit);
        try (var host = new Host()) {
            replay.awaitRoom();
            return machine.write(command, new Stamp(millis, millis), limits, host);
        } catch (StorageFullException full) {
            return new Outcome.Refused(new Refusal.StorageFull(
                    "the storage engine is out of space, on disk or in memory"));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Makes the data durable, and lets the log begin behind it.
    ///
    /// @return the number of keys
    public long finish() throws IOException {
        setNote("");
        FoundedTables.flush(storage);
        node.restartLog();
        return machine.catalog().allKeys(storage.metadata().keys());
    }

    @Override
    public void close() throws IOException {
        node.close();
    }

    private final class Host implements WriteHost, AutoCloseable {
        private final TurnBudget budget = TurnBudget.unlimited();
        private @Nullable View view;

        @Override
        public RowReader rows() {
            return storage;
        }

        @Override
        public TurnBudget budget() {
            return budget;
        }

        @Override
        public View view() {
            if (view == null) view = storage.view();
            return view;
        }

        @Override
        public <T extends @Nullable Object> T withLoop(Supplier<T> task) {
            return task.get();
        }

        @Override
        public void close() {
            if (view != null) view.close();
        }
    }
}
