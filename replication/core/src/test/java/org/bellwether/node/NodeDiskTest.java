package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterView.Trouble;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.contract.Backup;
import org.bellwether.contract.ClusterEvent;
import org.bellwether.contract.ClusterEvent.Kind;
import org.bellwether.contract.NodeLimits;
import org.bellwether.contract.request.RulesVersion;
import org.bellwether.node.FaultyStorage.CommitFault;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.time.MachineUpgradeTest;
import org.bellwether.storage.StorageBehindException;
import org.bellwether.storage.StorageException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Nodes whose disk is full, slow or broken.
class NodeDiskTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Bytes KEY = Bytes.utf8("k");
    private static final Bytes LONG_KEY = Bytes.wrap(new byte[Limits.DEFAULT.keyBytesMax()]);
    private static final Bytes LARGE = Bytes.wrap(new byte[200_000]);
    /// Many of them fit into the reserved space.
    private static final Bytes SMALL = Bytes.wrap(new byte[8_000]);

    @TempDir
    Path directory;

    private static Outcome put(RunningNode at, Bytes value) {
        return at.store.write(new Command.Put(KEY, value), TIMEOUT).join();
    }

    private static boolean refusedForSpace(Outcome outcome) {
        return outcome instanceof Outcome.Refused(Refusal.StorageFull _);
    }

    @Test
    void fullDiskRefusesWritesServesReadsAndRecovers() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, Bytes.utf8("small")));
            node.disk.full = true;
            // Writes succeed until the current segment is full; then the next one cannot be prepared.
            int taken = 0;
            var outcome = put(node, LARGE);
            while (!refusedForSpace(outcome)) {
                assertInstanceOf(Outcome.Applied.class, outcome);
                assertTrue(++taken < 100, "no write was refused");
                outcome = put(node, LARGE);
            }
            var read = node.store.read(new Read.Get(KEY), Consistency.LINEARIZABLE, TIMEOUT).join();
            var found = assertInstanceOf(Result.Found.class,
                    assertInstanceOf(Outcome.Applied.class, read).result());
            assertEquals(1 + taken, found.value().version());
            assertFalse(node.halted.isDone());

            node.disk.full = false;
            cluster.await("an accepted write",
                    () -> put(node, Bytes.utf8("again")) instanceof Outcome.Applied);
        }
        try (var cluster = new VirtualCluster(directory, 1)) {
            var read = cluster.leader().store
                    .read(new Read.Get(KEY), Consistency.LINEARIZABLE, TIMEOUT).join();
            var found = assertInstanceOf(Result.Found.class,
                    assertInstanceOf(Outcome.Applied.class, read).result());
            assertEquals(Bytes.utf8("again"), found.value().value());
        }
    }

    /// For example, tables in memory that take half of the heap.
    @Test
    void tablesWithoutRoomAcceptOnlyDeletes() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, SMALL));
            node.storage.lacksRoom = true;
            assertTrue(refusedForSpace(put(node, SMALL)));
            assertInstanceOf(Outcome.Applied.class, node.store
                    .read(new Read.Get(KEY), Consistency.LINEARIZABLE, TIMEOUT).join());
            assertInstanceOf(Outcome.Applied.class,
                    node.store.write(new Command.Delete(KEY), TIMEOUT).join());
            node.storage.lacksRoom = false;
            assertInstanceOf(Outcome.Applied.class, put(node, SMALL));
        }
    }

    @Test
    void tablesWithoutRoomAcceptRemovalsWithAnIdempotencyKey() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            cluster.awaitReady();
            var node = cluster.leader();
            var keys = Stream.of("a", "b", "c").map(Bytes::utf8).toList();
            for (var key : keys)
                node.store.write(new Command.Put(key, Bytes.wrap(new byte[999])), TIMEOUT).join()
                        .orThrow();
            node.store.write(new LeaseEdit.Grant(7, 600_000, ""), TIMEOUT).join().orThrow();
            node.storage.lacksRoom = true;

            var copies = new Command.Transaction(List.of(),
                    List.of(new Read.Get(keys.get(0)), new Command.Delete(keys.get(1))));
            for (var adds : List.of(new Command.Put(KEY, KEY), copies))
                assertTrue(refusedForSpace(node.store.write(Once.of(adds), TIMEOUT).join()));
            for (var removes : List.of(new Command.Delete(keys.get(0)), new Command.Delete(KEY),
                    new Command.Delete(keys.get(1), Condition.ALWAYS, true),
                    new Command.Expire(keys.get(2), new Expiry.In(0), Command.Expire.When.ALWAYS),
                    new LeaseEdit.Revoke(7, ""))) {
                var once = Once.of(removes);
                var first = node.store.write(once, TIMEOUT).join();
                assertInstanceOf(Outcome.Applied.class, first, removes::toString);
                assertEquals(first, node.store.write(once, TIMEOUT).join());
            }
        }
    }

    /// These writes count as removals, although each of them adds a row.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outcomesOfNumberedWritesLeaveTheLastMemoryToDeletes(boolean hasIdempotencyKey)
            throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var first = cluster.leader();
            first.stop();
            cluster.heapBytes = 32 << 20;
            var node = cluster.start(first.self);
            cluster.awaitReady();
            put(node, SMALL).orThrow();
            long untilMillis = node.ask(() -> node.storage.metadata().stamp()).deadlineIn(300_000);

            Outcome outcome;
            int slots = 0;
            do {
                outcome = node.store.write(
                        new NumberedWrite(Bytes.utf8(++slots + "-".repeat(60_000)), 1, untilMillis,
                                hasIdempotencyKey ? Once.of(new Command.Delete(SMALL)) : null),
                        TIMEOUT).join();
            } while (outcome instanceof Outcome.Applied || outcome.equals(NumberedWrite.NOT_RUN));

            assertTrue(refusedForSpace(outcome), outcome::toString);
            var delete = new NumberedWrite(KEY, 1, untilMillis, new Command.Delete(KEY));
            assertEquals(new Result.Deleted(true),
                    node.store.write(delete, TIMEOUT).join().orThrow().result());
        }
    }

    private static Set<Trouble> troublesOf(RunningNode node, RunningNode asked) {
        return asked.store.cluster().join().members().stream()
                .filter(peer -> peer.member().id().equals(node.self.id())).findFirst()
                .orElseThrow().troubles();
    }

    private static List<@Nullable NodeId> diskFullEvents(RunningNode at, Kind kind) {
        return at.events(kind).stream().filter(event -> event.text().contains("disk is full"))
                .<@Nullable NodeId>map(ClusterEvent::node).toList();
    }

    @Test
    void everyNodeShowsThatTheDiskOfAReplicaIsFull() throws Exception {
        try (var cluster = new VirtualCluster(directory, 3, ClusterConfig.DEFAULT)) {
            cluster.awaitReady();
            var leader = cluster.leader();
            var replica = cluster.replica();
            replica.disk.full = true;
            cluster.await("every node to show the full disk", () -> {
                put(leader, LARGE);
                return cluster.nodes().stream()
                        .allMatch(node -> troublesOf(replica, node).contains(Trouble.DISK_FULL));
            });
            assertTrue(leader.store.cluster().join().warnings()
                    .contains(replica.self.name() + ": its disk is full"));
            assertEquals(List.of(replica.self.id()), diskFullEvents(leader, Kind.NODE_TROUBLED));
            assertFalse(troublesOf(leader, replica).contains(Trouble.DISK_FULL));
            replica.disk.full = false;
            cluster.await("every node to show the recovery", () -> cluster.nodes().stream()
                    .noneMatch(node -> troublesOf(replica, node).contains(Trouble.DISK_FULL)));
            assertEquals(List.of(replica.self.id()), diskFullEvents(leader, Kind.NODE_WELL));
        }
    }

    /// More entries may be on their way than fit into the reserved space.
    @Test
    void clusterContinuesWhileAReplicaHasNoSpaceForEntries() throws Exception {
        try (var cluster = new VirtualCluster(directory, 3, ClusterConfig.DEFAULT)) {
            cluster.awaitReady();
            var leader = cluster.leader();
            var replica = cluster.replica();
            var held = replica.holdDisk();
            replica.disk.full = true;
            for (int i = 0; i < 20; i++)
                assertInstanceOf(Outcome.Applied.class, put(leader, LARGE));
            held.countDown();
            cluster.await("every node to show the full disk", () -> cluster.nodes().stream()
                    .allMatch(node -> troublesOf(replica, node).contains(Trouble.DISK_FULL)));
            assertInstanceOf(Outcome.Applied.class, put(leader, Bytes.utf8("without it")));
            assertFalse(replica.halted.isDone());
            replica.disk.full = false;
            cluster.await("the replica to catch up",
                    () -> replica.view().appliedIndex() >= leader.view().appliedIndex());
            assertFalse(replica.halted.isDone());
        }
    }

    @Test
    void everyNodeShowsThatTheDiskOfAReplicaIsSlow() throws Exception {
        try (var cluster = new VirtualCluster(directory, 3, ClusterConfig.DEFAULT)) {
            cluster.awaitReady();
            var leader = cluster.leader();
            var replica = cluster.replica();
            var held = replica.holdDisk();
            cluster.await("every node to show the slow disk", () -> {
                assertInstanceOf(Outcome.Applied.class, put(leader, SMALL));
                return cluster.nodes().stream()
                        .allMatch(node -> troublesOf(replica, node).contains(Trouble.SLOW_DISK));
            });
            assertTrue(hasSlowDiskEvent(leader, Kind.NODE_TROUBLED, replica));
            held.countDown();
            cluster.await("every node to show the recovery", () -> cluster.nodes().stream()
                    .noneMatch(node -> troublesOf(replica, node).contains(Trouble.SLOW_DISK)));
            assertTrue(hasSlowDiskEvent(leader, Kind.NODE_WELL, replica));
        }
    }

    private static boolean hasSlowDiskEvent(RunningNode at, Kind kind,
            RunningNode replica) {
        return at.events(kind).stream().anyMatch(event -> replica.self.id().equals(event.node())
                && event.text().contains(Trouble.SLOW_DISK.text()));
    }

    /// Entries that cannot be committed would delay the deletes that free space.
    @Test
    void leaderRefusesWritesWhenAMajorityHasNoSpace() throws Exception {
        try (var cluster = new VirtualCluster(directory, 3, ClusterConfig.DEFAULT)) {
            cluster.awaitReady();
            var leader = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(leader, Bytes.utf8("small")));
            for (var node : cluster.nodes()) {
                if (node != leader) node.disk.full = true;
            }
            cluster.await("a refusal", () -> refusedForSpace(put(leader, SMALL)));
            assertTrue(deleted(leader));
            for (var node : cluster.nodes()) {
                assertFalse(node.halted.isDone());
                node.disk.full = false;
            }
            cluster.await("an accepted write",
                    () -> put(leader, Bytes.utf8("again")) instanceof Outcome.Applied);
        }
    }

    @Test
    void readTimesOutWhileTheDiskHangs() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, SMALL));
            node.storage.loadsHang = true;
            var timeout = Duration.ofMillis(50);
            for (var consistency : List.of(Consistency.LINEARIZABLE, Consistency.LOCAL)) {
                var outcome = node.store.read(new Read.Get(KEY), consistency, timeout)
                        .join();
                var late = assertInstanceOf(Outcome.Overloaded.class, outcome);
                assertEquals("this node's disk has not read the key in time", late.what());
            }
            node.storage.loadsHang = false;
            assertInstanceOf(Outcome.Applied.class,
                    node.store.read(new Read.Get(KEY), Consistency.LINEARIZABLE, TIMEOUT).join());
        }
    }

    private static boolean deleted(RunningNode at) {
        return at.store.write(new Command.Delete(KEY), TIMEOUT)
                .join() instanceof Outcome.Applied;
    }

    /// One segment is reserved for deletes and membership changes. The node continues even when that is full.
    @Test
    void fullDiskAcceptsDeletesAndMembershipChangesUntilTheReservedSpaceIsUsed() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, Bytes.utf8("small")));
            node.disk.full = true;
            int taken = 0;
            while (!refusedForSpace(put(node, LARGE)))
                assertTrue(++taken < 100, "no write was refused");
            assertTrue(deleted(node));
            assertTrue(refusedForSpace(put(node, Bytes.utf8("small"))));
            Outcome outcome;
            int changes = 0;
            do {
                // A long key, so that the space ends after some hundred writes.
                node.store.write(new Command.Delete(LONG_KEY), TIMEOUT).join();
                outcome = node.store.write(new Command.SetVoters(1 + changes % 2), TIMEOUT).join();
                assertTrue(++changes < 100_000, "no membership change was refused");
            } while (outcome instanceof Outcome.Applied);
            assertTrue(changes > 10, "no space was reserved for them");
            assertTrue(refusedForSpace(outcome), outcome::toString);
            // The key is absent, so only with ALL does each delete use some of the rest.
            cluster.await("the end of the reserved space", () -> refusedForSpace(
                    node.store.write(new Command.Delete(KEY), Ack.ALL, TIMEOUT).join()));
            assertTrue(node.view().leads());
            assertFalse(node.halted.isDone());

            node.disk.full = false;
            cluster.await("an accepted write",
                    () -> put(node, Bytes.utf8("again")) instanceof Outcome.Applied);
        }
    }

    @Test
    void upgradeFollowsASlowWriteThatUsesUpTheReservedSpace() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            put(cluster.leader(), Bytes.wrap(new byte[16 << 10])).orThrow();
            cluster.machineVersion = RulesVersion.NEWEST + 1;
            MachineUpgradeTest.restart(cluster, cluster.leader());
            var node = cluster.leader();
            var almostASegment = Bytes.wrap(new byte[1020 << 10]);
            var upgrade = new CompletableFuture<CompletableFuture<Outcome>>();
            node.node.runScripts((code, draft) -> {
                // These steps move the script off the loop.
                draft.addSteps(NodeLimits.PROGRAM_STEPS_MAX);
                draft.withLoop(
                        () -> upgrade.complete(node.store.write(new Command.Upgrade(), TIMEOUT)));
                var output = ScriptExecutionTest.runSlowly(node, code, draft);
                draft.perform(new Command.Put(KEY, almostASegment));
                node.disk.full = true;
                return output;
            });
            cluster.await("the announcement and the next segment",
                    () -> node.store.cluster().join().rules().upgradeAt() != null
                            && Files.exists(directory.resolve(node.self.name(), "spare")));

            ScriptExecutionTest.send(node, "add").join().orThrow();
            cluster.pass(LocalCluster.STEADY.heartbeat().multipliedBy(3));
            node.disk.full = false;

            assertInstanceOf(Outcome.Applied.class, upgrade.join().join());
        }
    }

    @Test
    void rollbackCancelsTheFinalizationWhileTheLogIsFull() throws Exception {
        try (var cluster = new VirtualCluster(directory, 4)) {
            MachineUpgradeTest.announceNextVersion(cluster);
            var leader = cluster.leader();
            var replicas = cluster.nodes().stream().filter(node -> !node.equals(leader)).toList();
            // Without these two, no quorum has space.
            replicas.get(0).disk.full = true;
            replicas.get(1).disk.full = true;
            // No replica falls behind, so each reports its disk before its reserved space is used.
            cluster.await("a refused write", () -> refusedForSpace(
                    leader.store.write(new Command.Put(KEY, SMALL), Ack.ALL, TIMEOUT).join()));

            cluster.machineVersion = RulesVersion.NEWEST;
            replicas.get(2).stop();
            var old = cluster.start(replicas.get(2).self);

            cluster.await("the cancellation", () -> MachineUpgradeTest.upgradeAt(cluster) == 0);
            old.stop();
            replicas.forEach(replica -> replica.disk.full = false);
            MachineUpgradeTest.awaitNodesWithFinalizationTime(cluster, 0);
            assertEquals(leader, cluster.leader());
        }
    }

    private static Outcome local(RunningNode at) {
        return at.store.read(new Read.Get(KEY), Consistency.LOCAL, TIMEOUT).join();
    }

    /// New writes wait, too, until their timeout. Only a full disk refuses them at once.
    @ParameterizedTest
    @EnumSource(value = CommitFault.class, names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void committedEntriesWaitForCongestedTables(CommitFault fault) throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, Bytes.utf8("before")));
            var before = local(node);
            node.storage.commitFault = fault;
            var waiting = node.store.write(new Command.Put(KEY, Bytes.utf8("waits")), TIMEOUT);
            cluster.await("a refused commit", () -> node.storage.refusedCommit);
            var refused = node.store.write(new Command.Put(KEY, Bytes.utf8("refused")),
                    fault == CommitFault.FULL ? TIMEOUT : Duration.ofMillis(1)).join();
            if (fault == CommitFault.FULL) {
                assertTrue(refusedForSpace(refused), refused::toString);
            } else {
                assertEquals(new Outcome.Overloaded(Outcome.Busy.FULL,
                        "the leader's storage is congested; reads still work"), refused);
            }
            assertEquals(before, local(node));
            assertFalse(waiting.isDone());
            assertFalse(node.halted.isDone());

            node.storage.commitFault = CommitFault.NONE;
            assertInstanceOf(Outcome.Applied.class, waiting.join());
            assertInstanceOf(Outcome.Applied.class, put(node, Bytes.utf8("after")));
        }
    }

    @Test
    void startWaitsForCongestedTables() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, Bytes.utf8("kept")));
            node.stop();
            cluster.initialCommitFault = CommitFault.FULL;
            var congestion = Duration.ofSeconds(3);
            cluster.beforeStart = at -> at.loop.schedule(congestion,
                    () -> at.storage.commitFault = CommitFault.NONE);
            long began = cluster.nanoTime();
            var again = cluster.start(node.self);
            assertTrue(again.storage.refusedCommit);
            assertTrue(cluster.since(began).compareTo(congestion) >= 0);
            var read = again.store.read(new Read.Get(KEY), Consistency.LINEARIZABLE, TIMEOUT)
                    .join();
            var found = assertInstanceOf(Result.Found.class,
                    assertInstanceOf(Outcome.Applied.class, read).result());
            assertEquals(Bytes.utf8("kept"), found.value().value());
        }
    }

    /// The operations that read whole tables. Each returns its result or its error as text.
    enum Reader {
        SCAN, BACKUP, COMPARISON;

        String read(RunningNode from) {
            return from.<String>request(answer -> read(from, answer)).join();
        }

        private void read(RunningNode from, Consumer<String> answer) {
            switch (this) {
                case SCAN ->
                    from.node.store().read(new Read.Scan(null, 10), Consistency.LOCAL, TIMEOUT,
                            outcome -> answer.accept(outcome.toString()));
                case BACKUP -> rows(Objects.requireNonNull(from.node.store().backup()), answer);
                case COMPARISON -> from.node.store().compare(from.storage.appliedIndex(), TIMEOUT,
                        opened -> opened.digest(Bytes.EMPTY, null, 10,
                                range -> answer.accept(range.toString()), answer),
                        answer);
            }
        }

        private static void rows(Backup backup, Consumer<String> answer) {
            backup.next(_ -> backup.next(rows -> answer.accept("some rows: " + (rows != null)),
                    answer), answer);
        }
    }

    @ParameterizedTest
    @EnumSource(Reader.class)
    void corruptTablesAreReportedToTheClient_andStopNoNode(Reader reader) throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, SMALL));
            cluster.awaitReady();
            node.storage.readFailure = new StorageException("a damaged block in 000009.sst");
            var answer = reader.read(node);
            assertTrue(answer.contains("could not be read"), answer);
            assertFalse(answer.contains("000009.sst"), "clients learn no names of files");
            node.storage.readFailure = null;
            assertInstanceOf(Outcome.Applied.class, put(node, SMALL));
            assertFalse(node.halted.isDone());
        }
    }

    @ParameterizedTest
    @EnumSource(Reader.class)
    void readRefusedByCongestedTablesDoesNotStopTheNode(Reader reader) throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, SMALL));
            cluster.awaitReady();
            node.storage.readFailure = new StorageBehindException("too many writes are pending");
            var answer = reader.read(node);
            assertTrue(answer.contains("too many writes are pending"), answer);
            node.storage.readFailure = null;
            answer = reader.read(node);
            assertFalse(answer.contains("too many writes are pending"), answer);
            assertInstanceOf(Outcome.Applied.class, put(node, Bytes.utf8("after")));
            assertFalse(node.halted.isDone());
        }
    }

    /// After a failed `fsync`, the next one may report success without writing (USENIX ATC 2020, "Can Applications
    /// Recover from fsync Failures?"), so the node does not try again.
    @Test
    void failedSyncStopsTheNodeAndAcknowledgesNothing() throws Exception {
        try (var cluster = new VirtualCluster(directory, 1)) {
            var node = cluster.leader();
            assertInstanceOf(Outcome.Applied.class, put(node, Bytes.utf8("kept")));
            node.disk.syncFails = true;
            // A marker may have failed before this write.
            var doubtful = put(node, Bytes.utf8("doubtful"));
            assertTrue(doubtful instanceof Outcome.Unknown
                    || doubtful instanceof Outcome.Overloaded, doubtful::toString);
            var why = node.halted.join();
            assertTrue(String.valueOf(why.getMessage()).matches(".*sync of (log-|ballot).*"),
                    why.toString());
            node.disk.syncFails = false;
            assertInstanceOf(Outcome.Overloaded.class, put(node, Bytes.utf8("after")));
        }
    }

    @Test
    void clusterContinuesWithoutANodeWhoseDiskFailed() throws Exception {
        try (var cluster = new VirtualCluster(directory, 3, ClusterConfig.DEFAULT)) {
            assertInstanceOf(Outcome.Applied.class, put(cluster.leader(), Bytes.utf8("before")));
            var failing = cluster.leader();
            failing.disk.syncFails = true;
            put(failing, Bytes.utf8("doubtful"));
            failing.halted.join();
            var other = cluster.nodes().stream().filter(each -> each != failing).findFirst()
                    .orElseThrow();
            assertInstanceOf(Outcome.Applied.class, put(other, Bytes.utf8("after")));
        }
    }

    /// `WAIT` counts the replicas that the leader reports to have applied a write.
    @Test
    void leaderDoesNotReportEntriesThatWaitForCongestedTables() throws Exception {
        try (var cluster = new VirtualCluster(directory, 3, ClusterConfig.DEFAULT)) {
            cluster.awaitReady();
            var leader = cluster.leader();
            var replica = cluster.replica();
            replica.storage.commitFault = CommitFault.BEHIND;
            assertInstanceOf(Outcome.Applied.class, put(leader, SMALL));
            long written = leader.view().appliedIndex();
            cluster.await("refused commit", () -> replica.storage.refusedCommit);
            long round = leader.ask(() -> leader.node.raft().round());
            cluster.await("later heartbeat reply",
                    () -> leader.ask(() -> Objects.requireNonNull(
                            leader.node.raft().report(replica.self.id())).echoedRound()) > round);
            assertTrue(reportedIndex(leader, replica) < written);
            replica.storage.commitFault = CommitFault.NONE;
            cluster.await("applied write", () -> reportedIndex(leader, replica) >= written);
        }
    }

    private static long reportedIndex(RunningNode leader, RunningNode replica) {
        return leader.ask(() -> leader.node.store().cluster().members().stream()
                .filter(peer -> peer.member().equals(replica.self)).findFirst().orElseThrow()
                .appliedIndex());
    }
}
