package org.bellwether.redis.zset;

import java.util.Collections;
import java.util.Iterator;
import org.bellwether.api.Bytes;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.set.StoredSet;
import org.jspecify.annotations.Nullable;

/// An input of a [Combination]: a sorted set, a set, or an absent key.
final class Operand {
    /// The score of each member of a set.
    private static final double SET_SCORE = 1;

    double weight = 1;

    private final @Nullable StoredSortedSet sorted;
    private final @Nullable StoredSet plain;

    /// @throws org.bellwether.machine.call.CommandError if the key holds another type
    Operand(Invocation call, Bytes key) {
        boolean isPlain = call.keys().type(key) == ValueType.SET;
        this.sorted = isPlain ? null : StoredSortedSet.find(call, key);
        this.plain = isPlain ? StoredSet.of(call, key) : null;
    }

    long size() {
        if (plain != null) return plain.size();
        return sorted == null ? 0 : sorted.size();
    }

    /// Returns the score without the weight, or NaN if there is no such member.
    double score(byte[] member) {
        if (plain != null) return plain.contains(member) ? SET_SCORE : Double.NaN;
        return sorted == null ? Double.NaN : sorted.score(member);
    }

    Iterator<ScoredMember> iterator() {
        if (sorted != null) return sorted.iterator(sorted.all(), false);
        if (plain == null) return Collections.emptyIterator();
        var members = plain.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return members.hasNext();
            }

            @Override
            public ScoredMember next() {
                return new ScoredMember(members.next(), SET_SCORE);
            }
        };
    }
}
