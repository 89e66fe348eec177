package org.bellwether.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import org.bellwether.api.NodeId;

/// Variants of Raft that each take a shortcut too far. [PlantedShortcutsTest] must find every one.
abstract class BuggyCore extends Raft {
    private BuggyCore(Core core, List<Position> terms, List<Entry> tail, List<Entry> members) {
        super(core.id, core.config, core::randomNumber, core.keptBallot, core.keptBase, terms,
                core.keptLast(), core.keptCommit, tail, members);
    }

    /// Delivered entries leave the memory before the disk has them.
    static Core.Maker dropsUnsyncedEntries() {
        return (core, terms, tail, members) -> new BuggyCore(core, terms, tail, members) {
            @Override
            public long appliedAndSyncedIndex() {
                return appliedIndex();
            }
        };
    }

    static Core.Maker deliversWithoutLimit() {
        return alsoDelivers((raft, entry) -> !isMembership(entry) && !followsSnapshot(raft));
    }

    static Core.Maker deliversEarlyAfterSnapshot() {
        return alsoDelivers((raft, entry) -> !isMembership(entry) && followsSnapshot(raft));
    }

    static Core.Maker deliversMembershipsEarly() {
        return alsoDelivers((_, entry) -> isMembership(entry));
    }

    private static boolean isMembership(Entry entry) {
        return entry.kind() == Entry.Kind.MEMBERSHIP;
    }

    private static boolean followsSnapshot(Raft raft) {
        return raft.syncedIndex() == raft.base().index();
    }

    /// Delivers some of the committed entries that [EarlyDelivery] holds back.
    private static Core.Maker alsoDelivers(BiPredicate<Raft, Entry> which) {
        return (core, terms, tail, members) -> new BuggyCore(core, terms, tail, members) {
            private long delivered;

            @Override
            Effects effects(Effects effects) {
                var entries = new ArrayList<>(effects.committed());
                entries.removeIf(entry -> entry.index() <= delivered);
                delivered = Math.max(delivered, appliedIndex());
                while (delivered < commitIndex() && which.test(this, log.entry(delivered + 1)))
                    entries.add(log.entry(++delivered));
                return new Effects(effects.sendNow(), effects.persist(), effects.sendWhenSynced(),
                        entries, effects.readableThrough(), effects.fetch(),
                        effects.snapshotFrom());
            }
        };
    }

    /// A follower ignores the empty append that asks for its acknowledgement again.
    static Core.Maker acknowledgesOnce() {
        return (core, terms, tail, members) -> new BuggyCore(core, terms, tail, members) {
            @Override
            void received(NodeId from, Message message) {
                boolean asksAgain = message instanceof Message.Append append
                        && append.entries().isEmpty() && append.last().index() <= matchedThrough();
                if (!asksAgain) super.received(from, message);
            }
        };
    }

    /// A leader tells a replica the read index before an entry of its own term is committed.
    static Core.Maker answersBeforeFirstCommit() {
        return (core, terms, tail, members) -> new BuggyCore(core, terms, tail, members) {
            @Override
            void received(NodeId from, Message message) {
                if (message instanceof Message.ReadRequest request && leads()
                        && request.term() == term() && isMajorityWith(from)) {
                    out.send(from, new Message.ReadReply(term(), request.ticket(), commitIndex()));
                } else {
                    super.received(from, message);
                }
            }
        };
    }

    /// A leader counts a request for a read index as a reply to its latest heartbeat round.
    static Core.Maker countsRequestForRound() {
        return (core, terms, tail, members) -> new BuggyCore(core, terms, tail, members) {
            @Override
            void received(NodeId from, Message message) {
                super.received(from, message);
                if (message instanceof Message.ReadRequest && leads()) {
                    super.received(from, new Message.HeartbeatReply(message.term(), round(),
                            last(), appliedIndex()));
                }
            }
        };
    }

    /// A replica commits what it has synced, as if the leader had synced all that it sends.
    static Core.Maker commitsAsReplica() {
        return (core, terms, tail, members) -> new BuggyCore(core, terms, tail, members) {
            @Override
            Effects effects(Effects effects) {
                var leader = leader();
                if (leader != null && isMajorityWith(leader) && mayCommit(syncedIndex()))
                    commitThrough(syncedIndex());
                return effects;
            }
        };
    }

    /// An [EarlySuspicion] ends the promise to withhold votes.
    static Core.Maker votesOnSuspicion() {
        return (core, terms, tail, members) -> new BuggyCore(core, terms, tail, members) {
            private boolean suspects;

            @Override
            int withholdVoteTicksLeft() {
                if (role() instanceof Follower follower && follower.leader() != null)
                    suspects = connected.contains(follower.leader()) && !follower.hearsLeader();
                return suspects ? 0 : super.withholdVoteTicksLeft();
            }
        };
    }
}
