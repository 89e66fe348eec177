package org.bellwether.redis.zset;

import java.nio.ByteBuffer;
import org.bellwether.api.Bytes;
import org.bellwether.machine.call.SortedSetLayout;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TreeCursor;

/// Converts between a [StoredSortedSet] and the members that redelivery keeps.
public enum RedeliveredMembers implements SortedSetLayout {
    LAYOUT;

    @Override
    public long firstMemberIn(Tree set) {
        return set.rank(new byte[]{StoredSortedSet.BY_SCORE});
    }

    @Override
    public long sizeOf(CommandScope scope, Bytes key) {
        var set = StoredSortedSet.find(scope, key);
        return set == null ? 0 : set.size();
    }

    @Override
    public byte[] memberAt(TreeCursor cursor) {
        var scored = StoredSortedSet.memberIn(new Element(cursor.key(), cursor.value()));
        return ByteBuffer.allocate(Double.BYTES + scored.member().length).putDouble(scored.score())
                .put(scored.member()).array();
    }

    @Override
    public boolean addIfMissing(CommandScope scope, Bytes key, byte[] kept) {
        var set = StoredSortedSet.findOrCreate(scope, key);
        var member = ScoredMember.ofKept(kept);
        if (!Double.isNaN(set.score(member.member()))) return false;
        set.add(member);
        scope.keys().announce(key, "zadd");
        return true;
    }
}
