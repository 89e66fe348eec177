package org.bellwether.machine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import org.bellwether.api.Bytes;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.mutation.JournalReader;
import org.bellwether.machine.mutation.KeyMutator;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.scope.StagedReplay;
import org.bellwether.machine.tree.Work;
import org.bellwether.storage.RowReader;
import org.jspecify.annotations.Nullable;

/// Applies the mutations of a journal to the keys. It needs no handler and has no limit: the leader
/// has checked the limits.
final class MutationReplay {
    /// Decoding a mutation, and finding its row.
    private static final int MUTATION_STEPS = 10;
    /// Mutations are decoded ahead to prefetch their rows, unless they are large.
    private static final int AHEAD_BYTES_MAX = 64 * 1024;

    private final ChangedKeyspace keyspace;
    private final RowReader rows;
    private final JournalReader journal;
    private final KeyMutator keys;
    private final Work work;
    private final Deque<Mutation> decoded = new ArrayDeque<>(RowReader.PREFETCH_MAX);
    /// The command on collections that is not committed yet.
    private @Nullable StagedReplay staged;
    private boolean isTick;
    private boolean hasCalls;

    /// @param rows those below the keyspace
    MutationReplay(ChangedKeyspace keyspace, RowReader rows, JournalReader journal, Work work) {
        this.keyspace = keyspace;
        this.rows = rows;
        this.journal = journal;
        this.keys = new KeyMutator(keyspace, null);
        this.work = work;
        keys.countWorkIn(work);
    }

    /// Applies the next direct mutation, or the next command on collections.
    ///
    /// @return false at the end
    /// @throws IllegalArgumentException if the journal is malformed
    boolean applyNext() {
        do {
            if (decoded.isEmpty()) decodeAhead();
            var next = decoded.pollFirst();
            if (next == null && staged == null) return false;
            if (next == null) throw new IllegalArgumentException("a command has no end");
            apply(next);
        } while (staged != null);
        return true;
    }

    private void apply(Mutation mutation) {
        work.add(MUTATION_STEPS);
        switch (mutation) {
            case Mutation.Direct direct -> {
                if (staged != null) throw new IllegalArgumentException("a command has no end");
                isTick |= direct instanceof Mutation.RemoveDue;
                long touched = keyspace.touchedBytes();
                keys.apply(direct);
                work.addBytes(keyspace.touchedBytes() - touched);
            }
            case Mutation.Staged part -> {
                if (staged == null) staged = new StagedReplay(keyspace, work);
                if (part instanceof Mutation.Commit) work.releaseAll();
                staged.apply(part);
                if (part instanceof Mutation.Commit) staged = null;
                hasCalls = true;
            }
        }
    }

    private void decodeAhead() {
        long end = Math.max(0, journal.remaining() - AHEAD_BYTES_MAX);
        var named = new ArrayList<Bytes>(RowReader.PREFETCH_MAX);
        Location last = null;
        while (journal.remaining() > end && named.size() < RowReader.PREFETCH_MAX) {
            var next = journal.next();
            decoded.addLast(next);
            if (next instanceof Mutation.OfKey keyed && !keyed.key().equals(last)) {
                last = keyed.key();
                named.add(last.key());
            }
        }
        if (named.size() > 1) rows.prefetch(named);
    }

    /// Whether the entry removes expired keys; see [ChangedKeyspace#finish].
    boolean isTick() {
        return isTick;
    }

    boolean hasCalls() {
        return hasCalls;
    }
}
