package org.bellwether.legacy;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Ack;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.machine.call.NoCalls;
import org.bellwether.node.LocalCluster;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.request.RulesVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Small changes of large values under version 4 of the rules, where the leader estimates their work.
class LargeEditsTest {
    private static final Bytes KEY = Bytes.utf8("large");
    private static final int VALUE_BYTES = 1 << 20;
    private static final int EDITS = 100;
    /// An entry writes the value once. Each edit takes at least a quarter of that.
    private static final int EDITS_IN_ENTRY = 4 * Limits.ENTRY_WORK_BYTES / VALUE_BYTES;
    private static final int EDITS_IN_TRANSACTION = 1
            + 4 * (Limits.CHANGED_BYTES_MAX / VALUE_BYTES - 1);

    @TempDir
    Path folder;
    private LocalCluster cluster;
    private RunningNode node;

    @BeforeEach
    void start() throws Exception {
        cluster = new LocalCluster(folder, NoCalls.TABLE, 1, ClusterConfig.DEFAULT,
                MaintenanceConfig.DEFAULT,
                RulesVersion.V4);
        cluster.awaitReady();
        node = cluster.leader();
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private static Command.Put put() {
        return new Command.Put(KEY, Bytes.wrap(new byte[VALUE_BYTES]));
    }

    private static Command.Edit edit(int offset) {
        return new Command.Edit(KEY, new Amendment.Overwrite(offset, Bytes.utf8("x")));
    }

    private static Command in(int database, Command.Plain command) {
        return database == 0 ? command : new Command.InDatabase(database, command);
    }

    /// Sends all commands in one turn of the loop.
    private List<Outcome> write(List<? extends Command> commands) {
        var answers = new ArrayList<CompletableFuture<Outcome>>();
        for (var _ : commands)
            answers.add(new CompletableFuture<>());
        node.loop.execute(() -> {
            for (int i = 0; i < commands.size(); i++)
                node.node.store().write(commands.get(i), Ack.QUORUM, TIMEOUT,
                        answers.get(i)::complete);
        });
        return answers.stream().map(CompletableFuture::join).toList();
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 3", "false, 3"})
    void entryChangesOnlyAFewLargeValues(boolean isStored, int database) {
        var commands = new ArrayList<Command>();
        if (isStored)
            write(List.of(in(database, put())));
        else
            commands.add(in(database, put()));
        for (int i = 0; i < EDITS; i++)
            commands.add(in(database, edit(i)));
        long before = node.storage.appliedIndex();
        for (var outcome : write(commands))
            assertInstanceOf(Outcome.Applied.class, outcome);
        long entries = node.storage.appliedIndex() - before;
        assertTrue(entries >= EDITS / EDITS_IN_ENTRY, EDITS + " edits in " + entries + " entries");
    }

    @Test
    void smallWritesOfOneTurnShareAnEntry() {
        var commands = new ArrayList<Command>();
        for (int i = 0; i < EDITS; i++)
            commands.add(new Command.Edit(Bytes.utf8("small" + i), new Amendment.Add(1)));
        long before = node.storage.appliedIndex();
        write(commands);
        assertTrue(node.storage.appliedIndex() - before < EDITS / 2, "one entry is enough");
    }

    @Test
    void transactionThatChangesTooManyBytesIsRefused() {
        var most = Collections.<Step>nCopies(EDITS_IN_TRANSACTION, edit(0));
        var tooMany = Collections.<Step>nCopies(EDITS_IN_TRANSACTION + 1, edit(0));
        var outcomes = write(List.of(put(), new Command.Transaction(List.of(), most),
                new Command.Transaction(List.of(), tooMany), edit(7)));
        var applied = assertInstanceOf(Outcome.Applied.class, outcomes.get(1));
        assertEquals(EDITS_IN_TRANSACTION,
                assertInstanceOf(Result.Steps.class, applied.result()).outcomes().size());
        var refused = assertInstanceOf(Outcome.Refused.class, outcomes.get(2));
        assertEquals(Limits.CHANGED_BYTES_MAX,
                assertInstanceOf(Refusal.OverLimit.class, refused.why()).limit());
        assertInstanceOf(Outcome.Applied.class, outcomes.get(3), "later writes are not affected");
    }
}
