package org.bellwether.machine.zset;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.call.HashOrder;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.call.StoredCollection;
import org.bellwether.machine.keyspace.ValueType;
import org.bellwether.machine.tree.Element;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TreeCursor;
import org.bellwether.machine.tree.Work;
import org.jspecify.annotations.Nullable;

/// The sorted set of one key, as one command sees and changes it.
///
/// Each member is in the tree twice. The first half finds the score of a member. The second half is in the order of the
/// scores, so a rank is a position in it, and a set whose scores are times grows at the end of the tree.
public final class StoredSortedSet {
    static final byte BY_MEMBER = 0;
    private static final byte BY_SCORE = 1;
    private static final int MEMBER_AT = 1 + Long.BYTES;
    /// The value in the second half for a score of -0, whose key is that of 0.
    private static final byte[] NEGATIVE_ZERO = {1};

    /// Redis's default limits for the encoding `listpack`.
    private static final int COMPACT_MEMBERS_MAX = 128;
    private static final int COMPACT_MEMBER_BYTES_MAX = 64;
    /// The keys and objects of one member in a new tree.
    private static final int LOAD_STEPS = 4;
    /// To remove one member takes about as long as to load this many.
    private static final int LOADS_PER_REMOVAL = 4;

    private final StoredCollection collection;
    private final Tree tree;
    private final Work work;

    StoredSortedSet(StoredCollection collection, Work work) {
        this.collection = collection;
        this.tree = collection.tree();
        this.work = work;
    }

    /// Returns the set; null if the key is absent.
    ///
    /// @throws org.bellwether.machine.call.CallError if the key holds another type
    public static @Nullable StoredSortedSet find(Invocation call, Bytes key) {
        var found = call.keys().find(key, ValueType.ZSET);
        return found == null ? null : new StoredSortedSet(found, call.work());
    }

    static StoredSortedSet findOrCreate(Invocation call, Bytes key) {
        return new StoredSortedSet(call.keys().findOrCreate(key, ValueType.ZSET), call.work());
    }

    /// Replaces whatever the key holds. The caller announces the change.
    ///
    /// @param elements in any order
    /// @return false if a member occurs twice. The caller must then fail
    public static boolean replace(Invocation call, Bytes key, List<ScoredMember> elements) {
        var collection = call.keys().replace(key, ValueType.ZSET);
        collection.setLarge(elements.size() > COMPACT_MEMBERS_MAX || elements.stream()
                .anyMatch(each -> each.member().length > COMPACT_MEMBER_BYTES_MAX));
        return new StoredSortedSet(collection, call.work()).load(elements);
    }

    // Reading.

    public long size() {
        return tree.size() / 2;
    }

    /// Whether Redis would store the set as a `skiplist`.
    public boolean isLarge() {
        return collection.isLarge();
    }

    /// Returns the score, or NaN if there is no such member.
    public double score(byte[] member) {
        var value = tree.get(memberKey(member));
        return value == null ? Double.NaN : scoreIn(value);
    }

    /// Returns the number of members that come before this element.
    long countBelow(ScoredMember element) {
        return tree.rank(scoreKey(sortable(element.score()), element.member())) - size();
    }

    /// Returns the number of members with a lower score.
    ///
    /// @param orEqual whether those with this score count too
    public long countBelow(double score, boolean orEqual) {
        return tree.rank(scoreKey(sortable(score) + (orEqual ? 1 : 0), Element.NONE)) - size();
    }

    public RankRange all() {
        return new RankRange(0, size());
    }

    ScoredMember at(long rank) {
        return elementAt(tree.at(size() + rank));
    }

    /// Returns all elements, the lowest score first.
    public List<ScoredMember> list() {
        return list(all());
    }

    List<ScoredMember> list(RankRange range) {
        var elements = new ArrayList<ScoredMember>();
        iterator(range, false).forEachRemaining(elements::add);
        return elements;
    }

    /// Returns an iterator, which must not be used after a change of the set.
    public Iterator<ScoredMember> iterator(RankRange range, boolean isReverse) {
        var cursor = tree.at(size() + (isReverse ? range.to() - 1 : range.from()));
        return new Iterator<>() {
            private long left = range.count();

            @Override
            public boolean hasNext() {
                return left > 0;
            }

            @Override
            public ScoredMember next() {
                var element = elementAt(cursor);
                left--;
                if (isReverse) {
                    cursor.previous();
                } else {
                    cursor.next();
                }
                return element;
            }
        };
    }

    private ScoredMember elementAt(TreeCursor cursor) {
        byte[] key = cursor.key();
        work.addBytes(key.length);
        long sortable = ByteBuffer.wrap(key).getLong(1);
        double score = Double
                .longBitsToDouble(sortable < 0 ? sortable ^ Long.MIN_VALUE : ~sortable);
        return new ScoredMember(Arrays.copyOfRange(key, MEMBER_AT, key.length),
                score == 0 && cursor.hasValue(NEGATIVE_ZERO) ? -0.0 : score);
    }

    // Changing.

    /// @param element its member is not in the set
    void add(ScoredMember element) {
        if (size() >= COMPACT_MEMBERS_MAX || element.member().length > COMPACT_MEMBER_BYTES_MAX)
            collection.setLarge(true);
        put(element.member(), element.score());
    }

    /// @param before as it is in the set
    void changeScore(ScoredMember before, double score) {
        removeKey(scoreKey(sortable(before.score()), before.member()));
        put(before.member(), score);
    }

    private void put(byte[] member, double score) {
        tree.put(memberKey(member), memberValue(score));
        tree.put(scoreKey(sortable(score), member), scoreValue(score));
    }

    /// @return whether the member was in the set
    boolean remove(byte[] member) {
        var value = tree.remove(memberKey(member));
        if (value != null) removeKey(scoreKey(sortable(scoreIn(value)), member));
        return value != null;
    }

    void remove(RankRange range) {
        long size = size();
        if (range.count() == 0) return;
        if (size - range.count() < LOADS_PER_REMOVAL * (range.count() - 1)) {
            var kept = list(RankRange.of(0, range.from()));
            kept.addAll(list(RankRange.of(range.to(), size)));
            tree.removeRange(0, tree.size());
            load(kept);
            return;
        }
        var removed = list(range);
        tree.removeRange(size + range.from(), size + range.to());
        for (var element : removed)
            removeKey(memberKey(element.member()));
    }

    private void removeKey(byte[] key) {
        long position = tree.rank(key);
        tree.removeRange(position, position + 1);
    }

    /// Fills the empty tree.
    ///
    /// @return false if a member occurs twice
    private boolean load(List<ScoredMember> elements) {
        work.add((long) LOAD_STEPS * elements.size());
        var rows = new ArrayList<Element>(2 * elements.size());
        var ordered = new ArrayList<>(elements);
        ScoredMember.sort(ordered, work);
        for (var each : ordered)
            rows.add(new Element(memberKey(each.member()), memberValue(each.score())));
        // The hashes decide nearly all comparisons.
        work.add(ScoredMember.comparisonsToSort(rows.size()));
        rows.sort(Element.BY_KEY);
        for (int i = 1; i < rows.size(); i++) {
            if (Arrays.equals(rows.get(i - 1).key(), rows.get(i).key())) return false;
        }
        for (var each : ordered) {
            rows.add(new Element(scoreKey(sortable(each.score()), each.member()),
                    scoreValue(each.score())));
        }
        tree.load(rows);
        return true;
    }

    // The bytes in the tree.

    private byte[] memberKey(byte[] member) {
        return HashOrder.key(BY_MEMBER, member, work);
    }

    private byte[] memberValue(double score) {
        return ByteBuffer.allocate(Double.BYTES).putDouble(stored(score)).array();
    }

    /// Decodes a value of the first half.
    static double scoreIn(byte[] value) {
        return ByteBuffer.wrap(value).getDouble();
    }

    private static byte[] scoreKey(long sortable, byte[] member) {
        return ByteBuffer.allocate(MEMBER_AT + member.length).put(BY_SCORE).putLong(sortable)
                .put(member).array();
    }

    private byte[] scoreValue(double score) {
        return Double.compare(stored(score), -0.0) == 0 ? NEGATIVE_ZERO : Element.NONE;
    }

    /// Redis keeps the sign of -0 only in a large set.
    private double stored(double score) {
        return score == 0 && !isLarge() ? 0 : score;
    }

    /// Returns bits whose order without sign is that of the scores.
    private static long sortable(double score) {
        long bits = score == 0 ? 0 : Double.doubleToRawLongBits(score);
        return bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    }
}
