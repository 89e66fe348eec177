package org.bellwether.simulation;

import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A [PlantedBug] that replaces a piece of the source, within one method. See [PatchedProgram].
record PatchedBug(PlantedBug bug, Path file, String right, String wrong) {

    private static final Path ORDER = Path
            .of("../contract/src/main/java/org/bellwether/contract/request/RequestOrder.java");

    /// One against each rule of the [FullRangeDrill].
    static final List<PatchedBug> OF_RESERVE = List.of(
            new PatchedBug(
                    bug("withheld jobs get no trial", FullRangeDrill.SCENARIO,
                            "waits for a person"),
                    node("space/JobHandouts"), "&& mayTry(handout, shortage)", "&& false"),
            new PatchedBug(
                    bug("refusal returns the jobs of all ranges", FullRangeDrill.SCENARIO,
                            "no worker of blog: was refused"),
                    node("space/JobReserve"), "accept(shortage.range)", "accept(KeySelection.ALL)"),
            new PatchedBug(
                    bug("returned job is refused again", FullRangeDrill.SCENARIO,
                            "has returned more than once"),
                    node("space/JobReserve"),
                    "case WORKER -> securesJob(write, jobs, shortage)",
                    "case WORKER -> jobs.size() < 0"),
            new PatchedBug(
                    bug("import passes for a worker", FullRangeDrill.IMPORT,
                            "an import has taken"),
                    machine("redelivery/WorkerSigns"),
                    "isImport = true;", ""));

    private static final List<PatchedBug> OTHERS = List.of(
            new PatchedBug(
                    bug("reply confirms a later read", RoundTripScenarios.WRITE_BETWEEN_READS,
                            "is not linearizable|stale"),
                    Path.of("../replication/raft/src/main/java/org/bellwether/raft",
                            "ReadIndexRequests.java"),
                    "confirm(answered.ticket,", "confirm(core.pendingReads.newest(),"),
            new PatchedBug(
                    bug("pop joins a push without a quorum",
                            RoundTripScenarios.PUSH_WITHOUT_QUORUM, "the job is lost"),
                    Path.of("../replication/core/src/main/java/org/bellwether/node/writes",
                            "WriteExecutor.java"),
                    " || !raft.hearsMajority()", ""),
            new PatchedBug(
                    bug("removal overtakes a blocked client",
                            BlockedClientScenarios.REMOVAL_AFTER_PUSH, "has missed its element"),
                    node("waits/WaitQueues"),
                    "entry.previewChanges(index.follower());\n        return owed",
                    "return owed"),
            new PatchedBug(
                    bug("withheld pop holds writes", BlockedClientScenarios.WITHHELD_JOB,
                            "holds up the write"),
                    node("waits/KeyQueue"), " && !isWithheld", ""),
            new PatchedBug(
                    bug("pipeline overtakes its held write", BlockedClientScenarios.SILENT_NODE,
                            "has run too early"),
                    node("writes/HeldWrites"), "pipelines.add(write.pipelineId());", ""),
            new PatchedBug(
                    bug("frozen node takes from an ordinary list",
                            LastingAcceptanceScenarios.FROZEN_NODE, "has taken a ticket"),
                    node("waits/JobPops"), "covers(key, isOfLibrary)", "covers(key, true)"),
            new PatchedBug(
                    bug("acceptance outlasts the permission",
                            LastingAcceptanceScenarios.NEW_SECURITY, "has outlived its user"),
                    node("waits/LastingAcceptances"),
                    "call.securityVersion != parts.host().appliedSecurityVersion()", "false"),
            new PatchedBug(
                    bug("unacknowledged reply is confirmed", JobScenarios.WORKERS_VANISH,
                            "all jobs have started"),
                    queues("redelivery/ReplyWatch"), "endBytes <= acknowledgedBytes",
                    "endBytes < Long.MAX_VALUE"),
            new PatchedBug(
                    bug("refusal returns no job", JobScenarios.DISKS_FILL, "all jobs have started"),
                    node("space/JobReserve"), "parts.returnJobs().accept(shortage.range);", ""),
            new PatchedBug(
                    bug("last intact tables are dropped", FullDiskScenarios.LAST_INTACT_TABLES,
                            "no other node has intact ones"),
                    node("room/DiskRoom"), "|| parts.repair().tables() != TableState.INTACT", ""),
            new PatchedBug(
                    bug("feed drops an unacknowledged change", FeedScenariosTest.FAILURES,
                            "a feed has a gap"),
                    machine("keyspace/FeedWriter"),
                    "if (number == feed.backlog().end().page())",
                    "if (number + 1 >= feed.backlog().end().page())"),
            new PatchedBug(
                    bug("settled write runs twice", NumberedWriteScenariosTest.FAILOVER,
                            "has taken effect 2 times"),
                    machine("AtomicWrite"),
                    "execution.keys().apply(slot.remembering(NumberedWrite.NOT_RUN));", ""),
            new PatchedBug(
                    bug("forgotten write runs", NumberedWriteScenariosTest.FAILOVER,
                            "has taken effect 2 times"),
                    machine("SlotRow"), "isInTime ? null : NumberedWrite.FORGOTTEN", "null"),
            new PatchedBug(
                    bug("late forward runs", HungNodeScenarios.DELAYED_FORWARD, "has replaced"),
                    node("writes/LateForwards"), "new TreeSet<>(answer.indexes())::contains",
                    "_ -> true"),
            new PatchedBug(
                    bug("request starts behind a sequence",
                            ForwardingScenarios.INTERRUPTED_SEQUENCES, PlantedBug.OUT_OF_ORDER),
                    ORDER, "running > 0 && joins(group, next)",
                    "running > 0 && (awaitsSequence() || joins(group, next))"),
            new PatchedBug(
                    bug("pipeline continues after a failed write",
                            ForwardingScenarios.FAILED_FORWARDS, "there is a hole"),
                    ORDER, "failure = outcome.isSafeToRetry() ? outcome : DROPPED;", ""),
            new PatchedBug(
                    bug("pipelined blocking pop times out", ConnectionScenarios.POP_WITHOUT_QUORUM,
                            "a blocking pop has ended"),
                    connection("BlockingStep"), "blocks() {\n        return true;",
                    "blocks() { return false;"),
            new PatchedBug(
                    bug("transaction pops for a worker that has gone",
                            ConnectionScenarios.GONE_WORKER, "took a job"),
                    connection("StartedRequest"), "isPoppingExec ||", ""),
            new PatchedBug(
                    bug("connection is dismissed within a transaction",
                            ConnectionScenarios.TRANSACTIONS_AT_A_STOP, "within a transaction"),
                    connection("Lifecycle"), "moveTo(State.DISMISSED)", "moveTo(State.DRAINING)"));

    static final List<PatchedBug> ALL = Stream.concat(OTHERS.stream(), OF_RESERVE.stream())
            .toList();

    private static PlantedBug bug(String name, Scenario scenario, String verdict) {
        return new PlantedBug(name, scenario, verdict, Wiring.REAL);
    }

    private static Path node(String name) {
        return Path.of("../replication/core/src/main/java/org/bellwether/node", name + ".java");
    }

    private static Path machine(String name) {
        return Path.of("../state/machine/src/main/java/org/bellwether/machine", name + ".java");
    }

    private static Path queues(String name) {
        return Path.of("../replication/queues/src/main/java/org/bellwether/queues", name + ".java");
    }

    private static Path connection(String name) {
        return Path.of("../protocols/resp/src/main/java/org/bellwether/resp/connection",
                name + ".java");
    }

    /// Requires that the scenario finds the bug. It runs in the patched program, which shares only
    /// the libraries' types with the test.
    public static final class Search implements IntConsumer {
        @Override
        public void accept(int index) {
            ScenarioRuns.assertFound(ALL.get(index).bug);
        }
    }

    /// Requires that runs without a given scenario find the bug. Of the first 1,000 seeds, it skips
    /// those that fill no range.
    public static final class RandomSearch implements IntConsumer {
        @Override
        public void accept(int index) {
            var bug = ALL.get(index).bug;
            var verdict = Pattern.compile(bug.verdict());
            var report = LongStream.rangeClosed(1, 1_000).filter(FullRangeDrill::isPlayedBy)
                    .mapToObj(seed -> Simulation.run(seed, Wiring.REAL, false))
                    .filter(run -> verdict.matcher(String.valueOf(run.violation())).find())
                    .findFirst().orElseThrow(() -> new AssertionError(bug + " was not found"));
            System.out.println("seed " + report.seed() + " finds: " + bug.name());
        }
    }

    @Override
    public String toString() {
        return bug.name();
    }
}
