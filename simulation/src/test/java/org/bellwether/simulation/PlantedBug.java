package org.bellwether.simulation;

import java.time.Duration;
import java.util.List;
import org.bellwether.api.Member;
import org.bellwether.node.BiasedQuorum;
import org.bellwether.node.CoreFactory;
import org.bellwether.node.EarlyRefusals;
import org.bellwether.node.LateLease;
import org.bellwether.node.MovingWrites;
import org.bellwether.node.SurvivingLayers;
import org.bellwether.node.UnconfirmedLeader;
import org.bellwether.node.membership.VoterRules;
import org.bellwether.node.redelivery.RedeliveryRules;
import org.bellwether.node.requests.SentRequests;
import org.bellwether.node.writes.WriteOrder;
import org.bellwether.node.writes.WriteSafeguards;
import org.bellwether.raft.BuggyCore;
import org.bellwether.raft.Position;
import org.bellwether.raft.Raft;
import org.jspecify.annotations.Nullable;

/// A bug that the simulation must find, with a seed that finds it. `mvn -P convict verify` searches
/// for the first such seed of each bug.
///
/// @param verdict a regular expression for the expected violation
record PlantedBug(String name, long seed, String verdict, Wiring wiring) {
    private static final String RAN_TWICE = "has run twice|got a wrong reply|has lost a job|is not linearizable"
            + "|took effect in another order|were answered wrongly|contradict each other";

    static List<PlantedBug> all() {
        return List.of(
                new PlantedBug("ack before sync", 1, "which its disk has not synced",
                        cores(BuggyCore::acksBeforeSync)),

                new PlantedBug("ack before commit", 1,
                        "takes \\d+\\.\\d+ for committed; it is synced on 1 of",
                        cores(BuggyCore::commitsAlone)),

                new PlantedBug("own copy counted before sync", 3,
                        "for committed; it is synced on (1|2) of",
                        cores(BuggyCore::countsUnsyncedOwnCopy)),

                new PlantedBug("learner counted for commit", 3, "for committed; it is synced on",
                        cores(BuggyCore::countsLearners)),

                new PlantedBug("membership changed before the last one is committed", 37,
                        "none of them committed|while that at .* was not committed",
                        cores(BuggyCore::changesMembershipTooEarly)),

                new PlantedBug("learner campaigns", 20,
                        "is no voter in its own membership", cores(BuggyCore::campaignsAsLearner)),

                new PlantedBug("sync skipped", 1, "which its disk has not synced",
                        Wiring.REAL.withLogs(Wiring.PerNode.each(BuggyLog::skipsSyncs))),

                new PlantedBug("vote forgotten at restart", 1, "forgot its vote",
                        Wiring.REAL.withLogs(Wiring.PerNode.each(BuggyLog::forgetsVote))),

                new PlantedBug("vote before sync", 24, "forgot its (term|vote)",
                        cores(BuggyCore::votesBeforeSync)),

                new PlantedBug("vote request before sync", 12, "forgot its (term|vote)",
                        cores(BuggyCore::requestsVotesBeforeSync)),

                new PlantedBug("stale read", 7,
                        "is not linearizable|went back in time|was to stay for|is there, although|is gone, but|acknowledged before were",
                        cores(BuggyCore::readsWithoutRound)),

                new PlantedBug("old term committed by counting", 2,
                        "by counting copies of an entry of term",
                        cores(BuggyCore::commitsOldTerms)),

                new PlantedBug("apply skipped on one node", 1,
                        "elsewhere it was|is not linearizable|contradict each other",
                        Wiring.REAL.withStorages(
                                (node, real) -> node == 0 ? new SkippingStorage(real) : real)),

                new PlantedBug("snapshot installed without its position", 8,
                        "to a snapshot of|tables as of",
                        Wiring.REAL.withStorages(Wiring.PerNode.each(PositionlessStorage::new))),

                new PlantedBug("leader's checksum taken for the majority's", 5,
                        "reports wrong tables, but they are correct",
                        Wiring.REAL.withChecksumQuorums(BiasedQuorum::new)),

                new PlantedBug("lease starts when the replies arrive", 35,
                        "served by lease after|is not linearizable",
                        Wiring.REAL.withLeases(LateLease::new)),

                new PlantedBug("lease outlives a transfer", 69,
                        "served by lease after|is not linearizable",
                        cores(BuggyCore::keepsLeaseInTransfer)),

                new PlantedBug("lease promise forgotten", 112,
                        "served by lease after|is not linearizable",
                        cores(BuggyCore::forgetsLeasePromise)),

                new PlantedBug("lost acknowledged entries are ignored", 190, "no progress",
                        cores(BuggyCore::ignoresLostEntries)),

                new PlantedBug("replies to repeated requests are ignored", 13,
                        "no progress.*(a linearizable read on every node is answered|have equal tables)",
                        cores(BuggyCore::ignoresRepliesToRepeatedRequests)),

                new PlantedBug("heartbeat commits entries that do not match", 46,
                        "for committed|was committed before|elsewhere it was",
                        cores(BuggyCore::commitsUnmatchedEntries)),

                new PlantedBug("older snapshot installed", 1, "went back from",
                        cores(BuggyCore::installsOldSnapshots)
                                .withScenario(Scenario.Kind.SNAPSHOT_OVERTAKEN)),

                new PlantedBug("voter yields to the same candidate repeatedly", 33,
                        "a majority elects no leader",
                        cores(BuggyCore::yieldsRepeatedly)
                                .withScenario(Scenario.Kind.CANDIDATE_WITHOUT_REPLIES)),

                new PlantedBug("late report of a sync counted after a snapshot", 1,
                        "its core considers entry \\d+ synced",
                        cores(BuggyCore::countsSyncsBeforeSnapshot)
                                .withScenario(Scenario.Kind.LATE_SYNC_REPORT)),

                new PlantedBug("log compacted after a restore of older tables", 1,
                        "its log begins after",
                        Wiring.REAL
                                .withStorages(Wiring.PerNode.each(StaleDurabilityStorage::new))
                                .withScenario(Scenario.Kind.REPAIR_FROM_BEHIND)),

                new PlantedBug("former leader forwards writes too late", 20,
                        "took effect in another order",
                        Wiring.REAL.withOrders(MovingWrites::new)),

                new PlantedBug("claim outlives its term", 9, "has lost a job|is not linearizable",
                        Wiring.REAL.withOrders(() -> new WriteOrder() {
                            @Override
                            public int hopsOfClaim(long leaderTerm) {
                                return 0;
                            }
                        })),
                new PlantedBug("writes overtake those in doubt", 35,
                        "took effect in another order|got a wrong reply|noticed a failover",
                        Wiring.REAL.withOrders(() -> new WriteOrder() {
                            @Override
                            public boolean holdsBackInDoubt() {
                                return false;
                            }
                        })),
                new PlantedBug("no receipt for a write without changes", 120, "noticed a failover",
                        Wiring.REAL.withSafeguards(() -> new WriteSafeguards() {
                            @Override
                            public boolean logsUnchangedOutcomes() {
                                return false;
                            }
                        })),
                new PlantedBug("fence ends at the commit index", 146, RAN_TWICE,
                        Wiring.REAL.withSafeguards(() -> new WriteSafeguards() {
                            @Override
                            public Position endOfFence(Raft core) {
                                return new Position(core.term(), core.commitIndex());
                            }
                        })),
                new PlantedBug("write repeated after a snapshot", 1, RAN_TWICE,
                        Wiring.REAL.withSafeguards(() -> new WriteSafeguards() {
                            @Override
                            public void snapshotInstalled(SentRequests sent) {}
                        }).withScenario(Scenario.Kind.RECEIPT_IN_SNAPSHOT)),
                new PlantedBug("reply from a layer that is not committed", 1,
                        "which is not committed|is not linearizable",
                        Wiring.REAL.withSafeguards(EarlyRefusals::new)),
                new PlantedBug("read from a layer that is not committed", 3,
                        "read before it was written|is not linearizable",
                        Wiring.REAL.withSafeguards(LayerReadingStorage.Safeguards::new)
                                .withStorages(Wiring.PerNode.each(LayerReadingStorage::new))),
                new PlantedBug("layer survives its term", 7, "from a state that never existed",
                        Wiring.REAL.withSafeguards(SurvivingLayers::new)
                                .withScenario(Scenario.Kind.RETURNING_LEADER)),
                new PlantedBug("deposed leader answers a write without changes", 1,
                        "after it was replaced",
                        Wiring.REAL.withSafeguards(UnconfirmedLeader::new)
                                .withScenario(Scenario.Kind.RETURNING_LEADER)),
                new PlantedBug("leases of an earlier leader end at once", 2, "ms early",
                        Wiring.REAL.withSafeguards(() -> new WriteSafeguards() {
                            @Override
                            public long inheritedMillis(long ttlMillis) {
                                return 0;
                            }
                        })),
                new PlantedBug("handover restarts the time of leases", 2,
                        "outlived its grace period",
                        Wiring.REAL.withSafeguards(() -> new WriteSafeguards() {
                            @Override
                            public boolean inheritsLeaseTimes() {
                                return false;
                            }
                        })),
                new PlantedBug("pop confirmed despite a failure", 383, "all jobs have started",
                        Wiring.REAL.withRedelivery(new RedeliveryRules() {
                            @Override
                            public boolean returnsAtClose(boolean hasFailure) {
                                return false;
                            }
                        })),
                new PlantedBug("pop returns at every close", 9, "has run twice",
                        Wiring.REAL.withRedelivery(new RedeliveryRules() {
                            @Override
                            public boolean returnsAtClose(boolean hasFailure) {
                                return true;
                            }
                        })),
                new PlantedBug("pop that its node has forgotten stays", 9, "all jobs have started",
                        Wiring.REAL.withRedelivery(new RedeliveryRules() {
                            @Override
                            public boolean returnsOwn(boolean isKnown) {
                                return false;
                            }
                        })),
                new PlantedBug("pop of a lost node stays", 20, "all jobs have started",
                        Wiring.REAL.withRedelivery(new RedeliveryRules() {
                            @Override
                            public boolean returnsForeign(@Nullable Duration silence,
                                    Duration age) {
                                return false;
                            }
                        })),
                new PlantedBug("leader returns the pops of a working node", 9, "has run twice",
                        Wiring.REAL.withRedelivery(new RedeliveryRules() {
                            @Override
                            public boolean returnsForeign(@Nullable Duration silence,
                                    Duration age) {
                                return true;
                            }
                        })),
                new PlantedBug("successor ready before it votes", 1, "is ready before the vote",
                        zones(new VoterRules() {
                            @Override
                            public boolean awaitsVote(Member self) {
                                return false;
                            }
                        })),
                new PlantedBug("standby votes", 1, "but the standby vote|promotes the standby",
                        zones(new VoterRules() {
                            @Override
                            public boolean mayVote(Member member) {
                                return true;
                            }
                        })),
                new PlantedBug("zones ignored", 1, "spread over the zones",
                        zones(new VoterRules() {
                            @Override
                            public int crowding(List<Member> voters) {
                                return 0;
                            }
                        })),
                new PlantedBug("first outcome forgotten", 7, "is not linearizable|has a gap",
                        Wiring.REAL.withStorages(Wiring.PerNode.each(MisreadingStorage::ofOutcomes))
                                .withBlindInvariants()),
                new PlantedBug("page of the history skipped", 2,
                        "has a gap|range is not linearizable",
                        Wiring.REAL
                                .withStorages(Wiring.PerNode.each(MisreadingStorage::ofHistory))),
                new PlantedBug("half of a large write after a crash", 1,
                        "elsewhere it was|reports wrong tables",
                        Wiring.REAL.withStorages(Wiring.PerNode.each(FoldingStorage::new))),
                new PlantedBug("half of a large write after a snapshot", 22,
                        "elsewhere it was|reports wrong tables",
                        Wiring.REAL.withStorages(Wiring.PerNode.each(FoldingStorage::new))
                                .withScenario(Scenario.Kind.SNAPSHOT_OVERTAKEN)),
                new PlantedBug("half of a large write after a change of leader", 46,
                        "is not linearizable|stopped without a reason|all expired keys are gone|checksum",
                        Wiring.REAL.withStorages(Wiring.PerNode.each(PieceKeepingStorage::new))),
                new PlantedBug("tail applied at restart", 1,
                        "for committed|was committed before|no node has committed|elsewhere it was",
                        Wiring.REAL.withLogs(Wiring.PerNode.each(BuggyLog::appliesTail))));
    }

    private static Wiring zones(VoterRules rules) {
        return Wiring.REAL.withVoters(rules).withScenario(Scenario.Kind.ZONES);
    }

    private static Wiring cores(CoreFactory cores) {
        return Wiring.REAL.withCores(cores);
    }

    @Override
    public String toString() {
        return name;
    }
}
