package org.bellwether.redis.zset;

import java.util.Arrays;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.zset.RankRange.Page;

/// The two arguments that say where a range begins and ends.
sealed interface Interval {
    /// Returns the members that the interval and the page select.
    RankRange in(StoredSortedSet set, Page page);

    /// The property of a member that the arguments refer to.
    enum Unit {
        RANK, SCORE, MEMBER;

        /// @param min the index of an argument, like `max`
        Interval parse(Invocation call, int min, int max) {
            return switch (this) {
                case RANK -> new OfRanks(call.integer(min), call.integer(max));
                case SCORE -> new OfScores(ScoreLimit.parse(call, min),
                        ScoreLimit.parse(call, max));
                case MEMBER -> new OfMembers(MemberLimit.parse(call.raw(min)),
                        MemberLimit.parse(call.raw(max)));
            };
        }
    }

    /// Both ranks are included, and negative ones count from the end. Only the direction of the page applies.
    record OfRanks(long start, long stop) implements Interval {
        @Override
        public RankRange in(StoredSortedSet set, Page page) {
            long size = set.size();
            long from = start < 0 ? Math.max(0, start + size) : start;
            long to = 1 + (stop < 0 ? stop + size : Math.min(stop, size - 1));
            if (from >= to) return RankRange.EMPTY;
            return page.isReverse() ? RankRange.of(size - to, size - from) : RankRange.of(from, to);
        }
    }

    record ScoreLimit(double score, boolean isIncluded) {
        static ScoreLimit parse(Invocation call, int index) {
            byte[] text = call.raw(index);
            boolean isIncluded = text.length == 0 || text[0] != '(';
            double score = Doubles.parseLeniently(text, isIncluded ? 0 : 1, call.work());
            if (Double.isNaN(score)) throw new CommandError("ERR min or max is not a float");
            return new ScoreLimit(score, isIncluded);
        }
    }

    record OfScores(ScoreLimit min, ScoreLimit max) implements Interval {
        @Override
        public RankRange in(StoredSortedSet set, Page page) {
            return RankRange.of(set.countBelow(min.score, !min.isIncluded),
                    set.countBelow(max.score, max.isIncluded)).limited(page);
        }
    }

    /// @param infinity -1 if the limit is below all members, 1 if it is above all, and otherwise 0
    @SuppressWarnings("ArrayRecordComponent")
    record MemberLimit(int infinity, byte[] member, boolean isIncluded) {
        static MemberLimit parse(byte[] text) {
            int first = text.length == 0 ? 0 : text[0];
            if (first == '[' || first == '(')
                return new MemberLimit(0, Arrays.copyOfRange(text, 1, text.length), first == '[');
            if ((first == '-' || first == '+') && (text.length == 1 || text[1] == 0))
                return new MemberLimit(first == '-' ? -1 : 1, text, false);
            throw new CommandError("ERR min or max not valid string range item");
        }

        /// @param side 1 if this is the upper limit, -1 if it is the lower one
        boolean admits(byte[] other, int side) {
            int order = infinity != 0 ? infinity : Arrays.compareUnsigned(member, other);
            return order == 0 ? isIncluded : Integer.signum(order) == side;
        }

        /// Returns the number of members before the limit, in a set in which all have this score.
        long rank(StoredSortedSet set, double score, boolean isUpper) {
            if (infinity != 0) return infinity < 0 ? 0 : set.size();
            // A zero byte at its end makes the next greater member.
            return set.countBelow(new ScoredMember(
                    isIncluded == isUpper ? Arrays.copyOf(member, member.length + 1) : member,
                    score));
        }
    }

    record OfMembers(MemberLimit min, MemberLimit max) implements Interval {
        @Override
        public RankRange in(StoredSortedSet set, Page page) {
            var first = set.at(0);
            var last = set.at(set.size() - 1);
            if (first.score() == last.score()) {
                return RankRange.of(min.rank(set, first.score(), false),
                        max.rank(set, first.score(), true)).limited(page);
            }
            boolean overlaps = min.admits(last.member(), -1) && max.admits(first.member(), 1);
            return overlaps && page.offset() >= 0 ? walk(set, page) : RankRange.EMPTY;
        }

        /// Redis leaves the result open if the scores differ. This is what it returns for a small set: it walks to the first
        /// member within the near limit, and from there on to the last one within the far limit.
        private RankRange walk(StoredSortedSet set, Page page) {
            int step = page.isReverse() ? -1 : 1;
            var near = page.isReverse() ? max : min;
            var far = page.isReverse() ? min : max;
            long size = set.size();
            var members = set.iterator(set.all(), page.isReverse());
            long skipped = 0;
            byte[] member = members.next().member();
            for (; !near.admits(member, -step); skipped++)
                member = members.next().member();
            if (!far.admits(member, step) || page.offset() >= size - skipped)
                return RankRange.EMPTY;
            skipped += page.offset();
            var rest = set.all().limited(new Page(page.isReverse(), skipped, page.count()));
            if (far.infinity == step) return rest;
            long kept = 0;
            members = set.iterator(rest, page.isReverse());
            while (members.hasNext() && far.admits(members.next().member(), step))
                kept++;
            return rest.limited(new Page(page.isReverse(), 0, kept));
        }
    }
}
