package org.bellwether.machine.keyspace;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.fields.PopId;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.RowKeys;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.Work;

/// The index of the sorted-set members among the [KeptPops], by queue and digest. A member returns
/// only with the pop that the index names. So `ZREM` cancels it without a search, and a later pop of
/// the same member replaces an earlier one.
public final class KeptMembers {
    /// Any write can change all blocks of an index of this size.
    private static final int MEMBERS_MAX = 128 * 1024;
    /// Later writes wait while the members of one pop are indexed.
    private static final int POP_MEMBERS_MAX = 16 * 1024;
    private static final int DIGEST_BYTES = 16;
    /// The digest of a short member, and its place in the index.
    private static final int MEMBER_STEPS = 30;

    private final HiddenTree index;
    private final long serial;

    /// Opens the part of the index that belongs to one [QueueRow].
    KeptMembers(Keyspace keyspace, long serial) {
        this.index = new HiddenTree(keyspace, RowKeys.KEPT_MEMBERS);
        this.serial = serial;
    }

    /// Whether one more pop with so many members can be kept.
    public static boolean haveRoomFor(Keyspace keyspace, long members) {
        return members == 0 || members <= POP_MEMBERS_MAX
                && new KeptMembers(keyspace, 0).index.tree.size() + members <= MEMBERS_MAX;
    }

    /// Returns the digests of those members that could return to a sorted set.
    public static List<Bytes> among(Keyspace keyspace, Location key, List<Bytes> members,
            Work work) {
        var queue = QueueRow.of(keyspace, key);
        if (queue == null || queue.type() != ValueType.ZSET) return List.of();
        var kept = new KeptMembers(keyspace, queue.serial());
        var digests = new ArrayList<Bytes>(0);
        for (var member : members) {
            work.add(MEMBER_STEPS + member.length() / Long.BYTES);
            var digest = digestOf(ByteBuffer.wrap(member.array()));
            if (kept.index.tree.get(kept.keyOf(digest)) != null) digests.add(digest);
        }
        return digests;
    }

    /// Makes sure that the members with these digests do not return.
    public static void cancel(ChangedKeyspace keyspace, Location key, List<Bytes> digests) {
        var queue = QueueRow.of(keyspace, key);
        if (queue == null) return;
        var kept = new KeptMembers(keyspace, queue.serial());
        for (var digest : digests)
            kept.index.tree.remove(kept.keyOf(digest));
        kept.index.store(keyspace);
    }

    void add(ChangedKeyspace keyspace, PopId pop, List<byte[]> elements, Work work) {
        var id = pop.encode();
        for (var element : elements)
            index.tree.put(keyOf(element, work), id);
        index.store(keyspace);
    }

    void remove(ChangedKeyspace keyspace, PopId pop, List<byte[]> elements, Work work) {
        var id = pop.encode();
        for (var element : elements) {
            var key = keyOf(element, work);
            if (Arrays.equals(id, index.tree.get(key))) index.tree.remove(key);
        }
        index.store(keyspace);
    }

    /// Returns the elements of a pop that are neither cancelled nor replaced.
    List<byte[]> remainingOf(PopId pop, List<byte[]> elements, Work work) {
        var id = pop.encode();
        return elements.stream()
                .filter(each -> Arrays.equals(id, index.tree.get(keyOf(each, work)))).toList();
    }

    /// @param element see [TakenElements#elements]
    public static Bytes digestOf(byte[] element) {
        return digestOf(TakenElements.Origin.SORTED_SET.contentOf(element));
    }

    private static Bytes digestOf(ByteBuffer member) {
        try {
            var sha = MessageDigest.getInstance("SHA-256");
            sha.update(member);
            return Bytes.wrap(Arrays.copyOf(sha.digest(), DIGEST_BYTES));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }

    private byte[] keyOf(byte[] element, Work work) {
        work.add(MEMBER_STEPS + element.length / Long.BYTES);
        return keyOf(digestOf(element));
    }

    private byte[] keyOf(Bytes digest) {
        return ByteBuffer.allocate(Long.BYTES + digest.length()).putLong(serial).put(digest.array())
                .array();
    }
}
