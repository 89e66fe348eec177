package org.bellwether.redis.zset;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.KeyUse;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;

/// One run of `ZADD`, `ZINCRBY` or `GEOADD`.
public final class Addition {
    private static final List<String> OPTIONS = List.of("nx", "xx", "gt", "lt", "ch", "incr");

    private final Invocation call;
    private boolean onlyNew;
    private boolean onlyExisting;
    private boolean onlyGreater;
    private boolean onlyLess;
    private boolean countsUpdates;
    private boolean increments;
    private long added;
    private long updated;

    public Addition(Invocation call) {
        this.call = call;
    }

    /// With `INCR`, `ZADD` shows the score. Its options stand before the first score.
    static KeyUse keyUse(Arguments arguments, KeyUse flagged) {
        for (int at = 2; at < arguments.count() && isOption(arguments, at); at++)
            if (arguments.is(at, "incr")) return KeyUse.updating(flagged.written());
        return flagged;
    }

    private static boolean isOption(Arguments arguments, int index) {
        for (var option : OPTIONS)
            if (arguments.is(index, option)) return true;
        return false;
    }

    /// @param increments whether the command is `ZINCRBY`, which takes the same options
    static void zadd(Invocation call, boolean increments) {
        var addition = new Addition(call);
        addition.increments = increments;
        int first = 2;
        while (first < call.count()
                && (addition.acceptOption(first) || addition.acceptScoreOption(first)))
            first++;
        int left = call.count() - first;
        if (left == 0 || left % 2 != 0) throw CommandError.syntax();
        addition.checkOptions(left / 2);
        var elements = new ArrayList<ScoredMember>(left / 2);
        for (int i = first; i < call.count(); i += 2) {
            elements.add(new ScoredMember(call.raw(i + 1),
                    Doubles.argument(call, i, Doubles.INVALID)));
        }
        addition.perform(elements);
    }

    /// Takes the argument as an option if it is `NX`, `XX` or `CH`.
    public boolean acceptOption(int index) {
        if (call.is(index, "nx")) {
            onlyNew = true;
        } else if (call.is(index, "xx")) {
            onlyExisting = true;
        } else if (call.is(index, "ch")) {
            countsUpdates = true;
        } else {
            return false;
        }
        return true;
    }

    private boolean acceptScoreOption(int index) {
        if (call.is(index, "gt")) {
            onlyGreater = true;
        } else if (call.is(index, "lt")) {
            onlyLess = true;
        } else if (call.is(index, "incr")) {
            increments = true;
        } else {
            return false;
        }
        return true;
    }

    /// Whether both `NX` and `XX` were given.
    public boolean excludesAllMembers() {
        return onlyNew && onlyExisting;
    }

    private void checkOptions(int pairs) {
        if (excludesAllMembers())
            throw new CommandError("ERR XX and NX options at the same time are not compatible");
        if ((onlyNew && (onlyGreater || onlyLess)) || (onlyGreater && onlyLess)) {
            throw new CommandError(
                    "ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (increments && pairs > 1)
            throw new CommandError("ERR INCR option supports a single increment-element pair");
    }

    /// Adds the elements to the key in argument 1, and writes the reply.
    public void perform(List<ScoredMember> elements) {
        var key = call.key(1);
        var set = onlyExisting
                ? StoredSortedSet.find(call, key)
                : StoredSortedSet.findOrCreate(call, key);
        double score = Double.NaN;
        if (set != null && set.tryFill(elements)) {
            added = elements.size();
        } else if (set != null) {
            for (var element : elements)
                score = add(set, element);
        }
        if (added + updated > 0) call.keys().announce(key, increments ? "zincr" : "zadd");
        if (increments) {
            ScoreReplies.score(call, score);
        } else {
            call.reply().integer(countsUpdates ? added + updated : added);
        }
    }

    /// Returns the new score, or NaN if an option has excluded the member.
    private double add(StoredSortedSet set, ScoredMember element) {
        double before = set.score(element.member());
        if (Double.isNaN(before)) {
            if (onlyExisting) return Double.NaN;
            set.add(element);
            added++;
            return element.score();
        }
        if (onlyNew) return Double.NaN;
        double score = increments ? before + element.score() : element.score();
        if (Double.isNaN(score))
            throw new CommandError("ERR resulting score is not a number (NaN)");
        if ((onlyGreater && score <= before) || (onlyLess && score >= before)) return Double.NaN;
        if (score != before) {
            set.changeScore(new ScoredMember(element.member(), before), score);
            updated++;
        }
        return score;
    }
}
