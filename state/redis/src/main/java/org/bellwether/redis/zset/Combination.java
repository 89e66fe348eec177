package org.bellwether.redis.zset;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.Handler;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// One run of `ZUNION`, `ZINTER`, `ZDIFF`, their `STORE` forms, or `ZINTERCARD`.
final class Combination {
    /// An entry of the map of a union.
    private static final int ENTRY_STEPS = 13;
    private static final int ENTRY_OBJECTS = 5;
    /// Bytes of a member that one step hashes and compares.
    private static final int HASH_STEP_BYTES = 16;

    enum Operator {
        UNION, INTERSECTION, DIFFERENCE
    }

    /// The use of the result.
    enum Use {
        REPLY, STORE, COUNT
    }

    private enum Aggregate {
        SUM, MIN, MAX,
        /// Adds the weights of the sets with a member, whatever its scores.
        COUNT;

        /// @param next may be NaN
        double of(double soFar, double next) {
            return switch (this) {
                case SUM, COUNT -> zeroIfNaN(soFar + next);
                case MIN -> next < soFar ? next : soFar;
                case MAX -> next > soFar ? next : soFar;
            };
        }
    }

    private final Invocation call;
    private final Operator operator;
    private final Use use;
    private final List<Operand> operands = new ArrayList<>();
    private Aggregate aggregate = Aggregate.SUM;
    private boolean withScores;
    private long limit = Long.MAX_VALUE;
    /// The size of an intersection, whose members [Use#COUNT] does not keep.
    private long commonCount;

    private Combination(Invocation call, Operator operator, Use use) {
        this.call = call;
        this.operator = operator;
        this.use = use;
    }

    static Handler handler(Operator operator, Use use) {
        return call -> new Combination(call, operator, use).perform();
    }

    private void perform() {
        int at = parseKeys(use == Use.STORE ? 2 : 1);
        while (at < call.count())
            at += parseOption(at);
        if (operator != Operator.DIFFERENCE) {
            // The order is Redis's also for a union, because it decides how sums are rounded.
            call.work().add(ScoredMember.comparisonsToSort(operands.size()));
            operands.sort(Comparator.comparingLong(Operand::size));
        }
        var result = switch (operator) {
            case UNION -> union();
            case INTERSECTION -> intersection();
            case DIFFERENCE -> difference();
        };
        switch (use) {
            case REPLY -> reply(result);
            case STORE -> SortedSetCommands.store(call, call.key(1), result, call.name());
            case COUNT -> call.reply().integer(commonCount);
        }
    }

    /// Returns the index of the first option.
    private int parseKeys(int countAt) {
        long count = call.integer(countAt);
        if (count < 1) {
            throw new CommandError("ERR at least 1 input key is needed for '"
                    + call.name() + "' command");
        }
        if (count >= call.count() - countAt) throw CommandError.syntax();
        for (int i = 1; i <= count; i++)
            operands.add(new Operand(call, call.key(countAt + i)));
        return countAt + 1 + operands.size();
    }

    /// Returns the number of arguments that the option has, with its name.
    private int parseOption(int at) {
        int left = call.count() - at - 1;
        boolean combinesScores = operator != Operator.DIFFERENCE && use != Use.COUNT;
        if (combinesScores && left >= operands.size() && call.is(at, "weights")) {
            for (int i = 0; i < operands.size(); i++) {
                operands.get(i).weight = Doubles.argument(call, at + 1 + i,
                        "ERR weight value is not a float");
            }
            return 1 + operands.size();
        }
        if (combinesScores && left >= 1 && call.is(at, "aggregate")) {
            aggregate = parseAggregate(at + 1);
            return 2;
        }
        if (use == Use.REPLY && call.is(at, "withscores")) {
            withScores = true;
            return 1;
        }
        if (use == Use.COUNT && left >= 1 && call.is(at, "limit")) {
            limit = call.integer(at + 1, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
            if (limit == 0) limit = Long.MAX_VALUE;
            return 2;
        }
        throw CommandError.syntax();
    }

    private double weighted(Operand operand, double score) {
        return aggregate == Aggregate.COUNT ? operand.weight : operand.weight * score;
    }

    private Aggregate parseAggregate(int at) {
        if (call.is(at, "sum")) return Aggregate.SUM;
        if (call.is(at, "min")) return Aggregate.MIN;
        if (call.is(at, "max")) return Aggregate.MAX;
        if (call.isOptionSinceV5(at, "count"))
            return Aggregate.COUNT;
        throw CommandError.syntax();
    }

    private List<ScoredMember> union() {
        var result = new ArrayList<ScoredMember>();
        call.work().releaseAfter(() -> result.addAll(unionByMember().values()));
        result.forEach(each -> each.heldBy(call.work()));
        return result;
    }

    private Map<Bytes, ScoredMember> unionByMember() {
        var union = new LinkedHashMap<Bytes, ScoredMember>();
        for (var operand : operands) {
            for (var elements = operand.iterator(); elements.hasNext();) {
                var next = elements.next();
                call.work().add(ENTRY_STEPS + next.member().length / HASH_STEP_BYTES);
                int sizeBefore = union.size();
                union.merge(Bytes.wrap(next.member()),
                        new ScoredMember(next.member(), zeroIfNaN(weighted(operand, next.score()))),
                        (soFar, added) -> new ScoredMember(soFar.member(),
                                aggregate.of(soFar.score(), added.score())));
                if (union.size() > sizeBefore)
                    call.work().hold(ENTRY_OBJECTS, next.member().length);
            }
        }
        return union;
    }

    private List<ScoredMember> intersection() {
        var result = new ArrayList<ScoredMember>();
        var smallest = operands.getFirst();
        for (var elements = smallest.iterator(); elements.hasNext() && commonCount < limit;) {
            var next = elements.next();
            double score = zeroIfNaN(weighted(smallest, next.score()));
            int found = 1;
            for (; found < operands.size(); found++) {
                var other = operands.get(found);
                double otherScore = other.score(next.member());
                if (Double.isNaN(otherScore)) break;
                score = aggregate.of(score, weighted(other, otherScore));
            }
            if (found < operands.size()) continue;
            commonCount++;
            if (use != Use.COUNT)
                result.add(new ScoredMember(next.member(), score).heldBy(call.work()));
        }
        return result;
    }

    private List<ScoredMember> difference() {
        var result = new ArrayList<ScoredMember>();
        var others = operands.stream().skip(1).filter(each -> each.size() > 0).toList();
        for (var elements = operands.getFirst().iterator(); elements.hasNext();) {
            var next = elements.next();
            if (others.stream().allMatch(other -> Double.isNaN(other.score(next.member()))))
                result.add(next.heldBy(call.work()));
        }
        return result;
    }

    private void reply(List<ScoredMember> result) {
        ScoredMember.sort(result, call.work());
        ScoreReplies.begin(call, result.size(), withScores);
        for (var element : result)
            ScoreReplies.element(call, element, withScores);
    }

    private static double zeroIfNaN(double score) {
        return Double.isNaN(score) ? 0 : score;
    }
}
