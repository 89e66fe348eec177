package org.bellwether.log;

import java.util.List;
import org.bellwether.raft.Ballot;
import org.bellwether.raft.Entry;
import org.bellwether.raft.Position;

/// The content of a log after a start. All of it is durable.
///
/// @param ballot      the last ballot
/// @param base        the position before the first entry of the log, known to be committed;
///     [Position#NONE] if the log was never compacted
/// @param termStarts  the first position of each term in the log, in order, from which the term of
///     any entry follows. If the log was compacted they begin with `base`
/// @param last        the last position of the log; `base` if it is empty
/// @param commitIndex known to be committed; not before `base`
/// @param tail        the entries after `commitIndex`, which may or may not be committed
/// @param memberships entries with a membership, in order: the bootstrap record, which every log
///     keeps, then the one in effect at `commitIndex` if it is another, then all later ones
public record Recovered(Ballot ballot, Position base, List<Position> termStarts, Position last,
        long commitIndex, List<Entry> tail, List<Entry> memberships) {

    /// Whether the log has an entry at exactly this position, or begins after it.
    public boolean holds(Position position) {
        if (position.index() < base.index() || position.index() > last.index()) return false;
        if (position.equals(base)) return true;
        var term = termStarts.stream().filter(start -> start.index() <= position.index())
                .reduce((_, later) -> later);
        return term.isPresent() && term.get().term() == position.term();
    }

    /// The same log with a higher commit index: the tables have applied the entries up to there, so
    /// they are committed.
    public Recovered committedThrough(long index) {
        if (index <= commitIndex) return this;
        if (index > last.index()) {
            throw new IllegalStateException("the storage engine has applied entry " + index
                    + ", but the log ends at " + last);
        }
        return new Recovered(ballot, base, termStarts, last, index,
                List.copyOf(tail.subList((int) (index - commitIndex), tail.size())), memberships);
    }

    /// This log after [LogStore#restart].
    public Recovered restartedAt(Position position, Entry membership) {
        var kept = ballot.term() < position.term() ? new Ballot(position.term(), null) : ballot;
        var bootstrap = memberships.getFirst();
        return new Recovered(kept, position, List.of(position), position, position.index(),
                List.of(),
                membership.index() > 1 ? List.of(bootstrap, membership) : List.of(bootstrap));
    }
}
