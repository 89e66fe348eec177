package org.bellwether.simulation.invariants;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bellwether.api.NodeId;
import org.bellwether.raft.Membership;
import org.bellwether.raft.Position;
import org.jspecify.annotations.Nullable;

/// The state of one node as the [Invariants] know it. It belongs to the data directory, so it survives
/// restarts of the process. A machine that returns with an empty directory is a new node.
public final class WatchedNode {
    /// Whether its tables are wrong.
    boolean corrupted;
    /// Whether they were wrong before: until the repaired tables are durable, the disk still has
    /// the wrong ones.
    boolean wasCorrupted;
    /// Whether the node knows that its tables are wrong.
    boolean suspected;
    /// Whether the process knows that its tables are corrupt.
    boolean knowsCorruption;
    /// Since when the process has known that, or has had no tables.
    long corruptNanos;
    /// The term of each entry in its log as written, from index 1.
    Terms written = new Terms();
    /// The entries that are known to survive a power failure.
    Terms synced = new Terms();
    /// All positions that this process has written and synced, even if they were truncated later.
    final Set<Position> everSynced = new HashSet<>();
    final List<Position> unsynced = new ArrayList<>();
    /// The first index of a truncation that is not synced: a power failure may leave the old or the
    /// new entries there. `Long.MAX_VALUE` if there is no such truncation.
    long uncertainFrom = Long.MAX_VALUE;
    /// The candidate that it voted for, by term.
    final Map<Long, NodeId> votes = new HashMap<>();
    long promisedTerm;
    /// The term of the last written ballot, synced or not.
    long writtenTerm;
    /// The node's membership at the end of its latest turn.
    @Nullable
    Membership membership;

    // The state of the current process.
    long checkedCommit;
    long applied;
    /// The last entry that its Raft had delivered for applying, at the end of its latest turn.
    long delivered;
    /// The last entry of its log that its Raft considered synced, at the end of its latest turn; 0
    /// if there was none after the log's base.
    long consideredSynced;
    /// The applied index of the tables that were found on disk or installed.
    long appliedWithoutLog;
    long base;
    long ledTerm;
    long leadingTerm;
    long term;
    long localRevision;

    /// Adds the first entry of every log.
    void addBootstrapEntry() {
        written.add(0);
        synced.add(0);
    }

    /// Returns the state of a copy of the data directory, which no process has opened yet.
    WatchedNode copy() {
        var copy = new WatchedNode();
        copy.corrupted = corrupted;
        copy.wasCorrupted = wasCorrupted;
        copy.suspected = suspected;
        copy.written.copyFrom(written);
        copy.synced.copyFrom(synced);
        copy.uncertainFrom = uncertainFrom;
        copy.votes.putAll(votes);
        copy.promisedTerm = promisedTerm;
        copy.writtenTerm = writtenTerm;
        copy.membership = membership;
        return copy;
    }

    /// The last position that would survive a power failure.
    public Position lastSynced() {
        return new Position(synced.at(synced.last()), synced.last());
    }

    boolean hasWritten(Position position) {
        return written.at(position.index()) == position.term();
    }

    boolean hasSynced(Position position) {
        return synced.at(position.index()) == position.term();
    }

    /// The terms of a log's entries, by index.
    static final class Terms {
        private long[] terms = new long[64];
        private int size;

        long last() {
            return size;
        }

        long at(long index) {
            return index == 0 ? 0 : index > size ? -1 : terms[(int) index - 1];
        }

        void add(long term) {
            if (size == terms.length) terms = Arrays.copyOf(terms, 2 * size);
            terms[size++] = term;
        }

        void truncateFrom(long index) {
            size = Math.min(size, (int) index - 1);
        }

        void copyFrom(Terms other) {
            if (terms.length < other.size) terms = new long[other.terms.length];
            System.arraycopy(other.terms, 0, terms, 0, other.size);
            size = other.size;
        }
    }
}
