package org.bellwether.raft;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each shortcut that saves a wait has safeguards. Without one of them, a scenario must fail.
class PlantedShortcutsTest {
    /// @param verdict a part of the expected failure's message
    record Bug(String name, Core.Maker maker, Consumer<Core.Maker> scenario, String verdict) {
        @Override
        public String toString() {
            return name;
        }
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void plantedBugIsFound(Bug bug) {
        var failure = assertThrows(AssertionError.class, () -> bug.scenario.accept(bug.maker));
        assertTrue(failure.toString().contains(bug.verdict), failure::toString);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void realCodePasses(Bug bug) {
        bug.scenario.accept(Core.Maker.HONEST);
    }

    static List<Bug> bugs() {
        return List.of(
                new Bug("unsynced entries dropped from the window",
                        BuggyCore.dropsUnsyncedEntries(),
                        ShortcutScenarios::laggingFollowerOfStalledLeader,
                        "waits for the leader's disk"),
                new Bug("no limit on unsynced bytes", BuggyCore.deliversWithoutLimit(),
                        ShortcutScenarios::largeWritesOnStalledLeader,
                        "too many unsynced bytes"),
                new Bug("early delivery after a snapshot", BuggyCore.deliversEarlyAfterSnapshot(),
                        ShortcutScenarios::snapshotOnStalledFollower,
                        "before the log on disk continued the snapshot"),
                new Bug("early delivery of a membership", BuggyCore.deliversMembershipsEarly(),
                        ShortcutScenarios::membershipOnStalledLeader,
                        "applied a membership before it was synced"),
                new Bug("lost acknowledgement not repeated", BuggyCore.acknowledgesOnce(),
                        ShortcutScenarios::lostAcknowledgements,
                        "is never committed"),
                new Bug("replica read before the term's first commit",
                        BuggyCore.answersBeforeFirstCommit(),
                        ShortcutScenarios::replicaReadUnderNewLeader,
                        "a read misses a committed write"),
                new Bug("request confirms the leader's read", BuggyCore.countsRequestForRound(),
                        ShortcutScenarios::lateRequestAndReadOnOldLeader,
                        "a read misses a committed write"),
                new Bug("request confirms another replica's read",
                        BuggyCore.countsRequestForRound(),
                        ShortcutScenarios::lateRequestAndReadOnLearner,
                        "a read misses a committed write"),
                new Bug("request confirms a lease", BuggyCore.countsRequestForRound(),
                        ShortcutScenarios::lateRequestAndLease,
                        "renewed its lease"),
                new Bug("replica commits by itself", BuggyCore.commitsAsReplica(),
                        ShortcutScenarios::leaderLosesSentEntry,
                        "a leader lacks a committed entry"),
                new Bug("suspicion ends the lease promise", BuggyCore.votesOnSuspicion(),
                        ShortcutScenarios::punctualLeaseHolderFallsSilent,
                        "elected during a lease"));
    }
}
