package org.bellwether.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.api.NodeId;
import org.bellwether.log.Recovered;

/// Variants of Raft that each break one rule. The simulation must find every one.
public final class BuggyRaft {
    private BuggyRaft() {}

    private abstract static class Standard extends Raft {
        Standard(NodeId self, RaftConfig config, RandomSource random, Recovered recovered) {
            super(self, config, random, recovered.ballot(), recovered.base(),
                    recovered.termStarts(), recovered.last(), recovered.commitIndex(),
                    recovered.tail(),
                    recovered.memberships());
        }
    }

    /// Sends some of the messages that must wait for the disk at once.
    private static Effects sendingEarly(Effects effects, Predicate<Message> which) {
        var now = new ArrayList<>(effects.sendNow());
        var later = new ArrayList<Envelope>();
        for (var envelope : effects.sendWhenSynced())
            (which.test(envelope.message()) ? now : later).add(envelope);
        return sending(effects, List.copyOf(now), List.copyOf(later));
    }

    private static Effects sending(Effects effects, List<Envelope> now, List<Envelope> whenSynced) {
        return new Effects(now, effects.persist(), whenSynced, effects.committed(),
                effects.readableThrough(), effects.fetch(), effects.snapshotFrom());
    }

    /// A follower acknowledges entries before its disk has them.
    public static Raft acksBeforeSync(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            Effects effects(Effects effects) {
                return sendingEarly(effects, message -> message instanceof Message.AppendAck);
            }
        };
    }

    /// A vote leaves before it is synced.
    public static Raft votesBeforeSync(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            Effects effects(Effects effects) {
                return sendingEarly(effects, message -> message instanceof Message.VoteReply);
            }
        };
    }

    /// A candidate requests votes before its own vote is synced.
    public static Raft requestsVotesBeforeSync(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            Effects effects(Effects effects) {
                return sendingEarly(effects, message -> message instanceof Message.VoteRequest);
            }
        };
    }

    /// A leader counts the copies of learners like those of voters.
    public static Raft countsLearners(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            long majorityMatched(Leader leader) {
                long[] reached = membership().members().stream()
                        .mapToLong(member -> member.id().equals(self)
                                ? syncedIndex()
                                : leader.matchOf(member.id()))
                        .sorted().toArray();
                return reached[reached.length - electorate().majority()];
            }
        };
    }

    /// A leader counts a learner's request for a read index like that of a voter.
    public static Raft countsLearnersRequest(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            boolean isMajorityWith(NodeId peer) {
                return electorate().majority() <= 2;
            }
        };
    }

    /// A leader counts the entries that a follower has received as acknowledged.
    public static Raft countsReceivedEntries(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            void received(NodeId from, Message message) {
                super.received(from, message);
                if (message instanceof Message.HeartbeatReply reply && log.holds(reply.last()))
                    super.received(from, new Message.AppendAck(reply.term(), reply.last()));
            }
        };
    }

    /// A leader changes the membership before the last change is committed.
    public static Raft changesMembershipTooEarly(NodeId self, RaftConfig config,
            RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            public boolean membershipIsCommitted() {
                return leads() || super.membershipIsCommitted();
            }
        };
    }

    /// A learner campaigns like a voter.
    public static Raft campaignsAsLearner(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            boolean mayCampaign() {
                return true;
            }
        };
    }

    /// A leader considers everything committed that its own disk has synced.
    public static Raft commitsAlone(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            long majorityMatched(Leader leader) {
                return syncedIndex();
            }
        };
    }

    /// A leader counts its own copy before its disk has synced it.
    public static Raft countsUnsyncedOwnCopy(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            long majorityMatched(Leader leader) {
                return electorate().majorityOf(id -> id.equals(self)
                        ? last().index()
                        : leader.matchOf(id));
            }
        };
    }

    /// Without Raft §5.4.2: a leader commits entries of older terms by counting copies.
    public static Raft commitsOldTerms(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            boolean mayCommit(long index) {
                return true;
            }
        };
    }

    /// A leader keeps its lease during a leadership transfer.
    public static Raft keepsLeaseInTransfer(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            private long term;
            private long held;

            @Override
            public long leaseRound() {
                if (term != term() || !leads()) held = 0;
                term = term();
                held = Math.max(held, super.leaseRound());
                return held;
            }
        };
    }

    /// A voter votes at once, although the last leader may still serve reads by lease.
    public static Raft forgetsLeasePromise(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            int withholdVoteTicksLeft() {
                return 0;
            }
        };
    }

    /// A leader does not accept that a follower has lost acknowledged entries.
    public static Raft ignoresLostEntries(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            void received(NodeId from, Message message) {
                super.received(from, message instanceof Message.AppendReject reject
                        ? believed(from, reject)
                        : message);
            }

            private Message believed(NodeId from, Message.AppendReject reject) {
                var follower = report(from);
                if (follower == null || reject.hint().index() >= follower.matchIndex())
                    return reject;
                long matched = follower.matchIndex();
                if (matched < base().index()) return reject;
                return new Message.AppendReject(reject.term(), reject.previous(),
                        new Position(termAt(matched), matched));
            }
        };
    }

    /// A replica that repeats a request accepts only the reply to the latest copy.
    public static Raft ignoresRepliesToRepeatedRequests(NodeId self, RaftConfig config,
            RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            private long copies;
            private long asked;

            @Override
            Effects effects(Effects effects) {
                return sending(effects, effects.sendNow().stream().map(this::numbered).toList(),
                        effects.sendWhenSynced());
            }

            private Envelope numbered(Envelope envelope) {
                if (!(envelope.message() instanceof Message.ReadRequest request)) return envelope;
                asked = request.ticket();
                // Starts at Raft's random number. Otherwise a reply from before a restart would
                // count: a second bug.
                if (copies == 0) copies = asked;
                return new Envelope(envelope.to(),
                        new Message.ReadRequest(request.term(), ++copies));
            }

            @Override
            void received(NodeId from, Message message) {
                if (!(message instanceof Message.ReadReply reply))
                    super.received(from, message);
                else if (reply.ticket() == copies)
                    super.received(from,
                            new Message.ReadReply(reply.term(), asked, reply.index()));
            }
        };
    }

    /// A leader answers linearizable reads without checking that it still leads.
    public static Raft readsWithoutRound(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            Effects effects(Effects effects) {
                if (!leads()) return effects;
                return new Effects(effects.sendNow(), effects.persist(), effects.sendWhenSynced(),
                        effects.committed(),
                        Math.max(effects.readableThrough(), pendingReads.newest()), effects.fetch(),
                        effects.snapshotFrom());
            }
        };
    }

    /// A follower applies a heartbeat's commit index to entries that may not match the leader's
    /// log.
    public static Raft commitsUnmatchedEntries(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            long matchedThrough() {
                return last().index();
            }
        };
    }

    /// A late report of a sync counts for entries that a snapshot has removed since.
    public static Raft countsSyncsBeforeSnapshot(NodeId self, RaftConfig config,
            RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            private long truncatedInTerm;

            @Override
            void truncateLogFor(Position leaders) {
                super.truncateLogFor(leaders);
                truncatedInTerm = term();
            }

            @Override
            boolean covers(Synced synced) {
                return synced.ballot().term() >= truncatedInTerm && log.holds(synced.last());
            }
        };
    }

    /// A voter lets the same candidate go first every time.
    public static Raft yieldsRepeatedly(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            boolean yieldsTo(NodeId candidate) {
                return true;
            }
        };
    }

    /// A node installs any snapshot that is newer than its tables.
    public static Raft installsOldSnapshots(NodeId self, RaftConfig config, RandomSource random,
            Recovered recovered) {
        return new Standard(self, config, random, recovered) {
            @Override
            public boolean hasDelivered(long index) {
                return false;
            }
        };
    }
}
