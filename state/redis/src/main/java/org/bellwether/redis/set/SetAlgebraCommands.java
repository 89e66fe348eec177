package org.bellwether.redis.set;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.SET;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// Intersection, union and difference of sets. Each result is a list of tree keys in their order.
public final class SetAlgebraCommands {
    private static final String INTERSECTION = "O(N*M) for M sets, the smallest with N members.";

    /// Adding a member to a table in memory, or removing it.
    private static final int TABLE_STEPS = 4;

    private SetAlgebraCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                SET.command("sinter", -2, READONLY).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").cost(INTERSECTION)
                        .handledBy(call -> reply(call, intersection(call, sets(call, 1))))
                        .since("1.0.0", "Returns the members that all sets have."),
                SET.command("sunion", -2, READONLY).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("members of all sets")
                        .handledBy(call -> reply(call, union(call, sets(call, 1))))
                        .since("1.0.0", "Returns the members that any of the sets has."),
                SET.command("sdiff", -2, READONLY).keyRange(1, -1, RO, ACCESS)
                        .tips("nondeterministic_output_order").linearIn("members of all sets")
                        .handledBy(call -> reply(call, difference(call, sets(call, 1))))
                        .since("1.0.0", "Returns the members that only the first set has."),
                SET.command("sinterstore", -3, WRITE, DENYOOM).key(OW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).cost(INTERSECTION)
                        .handledBy(call -> store(call, intersection(call, sets(call, 2)), false))
                        .since("1.0.0", "Stores the result of SINTER."),
                SET.command("sunionstore", -3, WRITE, DENYOOM).key(OW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).linearIn("members of all sets")
                        .handledBy(call -> store(call, union(call, sets(call, 2)), false))
                        .since("1.0.0", "Stores the result of SUNION."),
                SET.command("sdiffstore", -3, WRITE, DENYOOM).key(OW, UPDATE)
                        .keyRange(2, -1, RO, ACCESS).linearIn("members of all sets")
                        .handledBy(SetAlgebraCommands::storeDifference)
                        .since("1.0.0", "Stores the result of SDIFF."),
                SET.command("sintercard", -3, READONLY).countedKeys(1, RO, ACCESS)
                        .cost(INTERSECTION)
                        .handledBy(SetAlgebraCommands::countIntersection)
                        .since("7.0.0", "Counts the members that all sets have."));
    }

    private static List<StoredSet> sets(Invocation call, int from) {
        return sets(call, from, call.count());
    }

    private static List<StoredSet> sets(Invocation call, int from, int to) {
        var sets = new ArrayList<StoredSet>();
        for (int i = from; i < to; i++)
            sets.add(StoredSet.of(call, call.key(i)));
        return sets;
    }

    private static List<byte[]> intersection(Invocation call, List<StoredSet> sets) {
        var common = new ArrayList<byte[]>();
        visitIntersection(sets, Long.MAX_VALUE, treeKey -> common.add(call.work().held(treeKey)));
        return common;
    }

    /// Looks the members of the smallest set up in the others, and returns the number of those that it has visited.
    private static long visitIntersection(List<StoredSet> sets, long limit,
            Consumer<byte[]> action) {
        sets.sort(Comparator.comparingLong(StoredSet::size));
        if (sets.getFirst().size() == 0) return 0;
        var lookups = sets.stream().map(StoredSet::ascendingLookup).toList();
        long count = 0;
        for (var at = sets.getFirst().at(0); at.isValid() && count < limit; at.next()) {
            var treeKey = at.key();
            int found = 1;
            while (found < sets.size() && lookups.get(found).test(treeKey))
                found++;
            if (found < sets.size()) continue;
            action.accept(treeKey);
            count++;
        }
        return count;
    }

    private static List<byte[]> union(Invocation call, List<StoredSet> sets) {
        var all = new ArrayList<byte[]>();
        for (var set : sets)
            all.addAll(set.treeKeys());
        return StoredSet.sortedOnce(all, sets.size() - 1, call.work());
    }

    /// For each further set it reads that set or the remaining members, whichever are fewer.
    private static List<byte[]> difference(Invocation call, List<StoredSet> sets) {
        var remaining = new LinkedHashSet<Bytes>();
        for (var treeKey : sets.getFirst().treeKeys()) {
            call.work().hold(2, 0);
            remaining.add(forTable(call, treeKey));
        }
        for (var other : sets.subList(1, sets.size())) {
            if (other.size() < remaining.size()) {
                call.work().releaseAfter(() -> other.treeKeys()
                        .forEach(treeKey -> remaining.remove(forTable(call, treeKey))));
            } else {
                var lookup = other.ascendingLookup();
                remaining.removeIf(treeKey -> lookup.test(treeKey.array()));
            }
        }
        return remaining.stream().map(Bytes::array).toList();
    }

    private static Bytes forTable(Invocation call, byte[] treeKey) {
        call.work().add(TABLE_STEPS);
        call.work().addBytes(treeKey.length);
        return Bytes.wrap(treeKey);
    }

    private static void storeDifference(Invocation call) {
        var sets = sets(call, 2);
        var first = sets.getFirst();
        long lookups = 0;
        long members = 0;
        for (var set : sets) {
            if (set.size() > 0) lookups += first.size();
            members += set.size();
        }
        // In this case Redis copies the first set and removes members, so the result keeps the encoding of the copy.
        boolean staysLarge = lookups / 2 > members && !first.hasCompactMembers();
        store(call, difference(call, sets), staysLarge);
    }

    private static void countIntersection(Invocation call) {
        long keys = call.integer(1, 1, Long.MAX_VALUE, "ERR numkeys should be greater than 0");
        if (keys > call.count() - 2)
            throw new CommandError("ERR Number of keys can't be greater than number of args");
        int end = 2 + (int) keys;
        long limit = 0;
        for (int i = end; i < call.count(); i += 2) {
            if (!call.is(i, "limit") || i + 1 == call.count()) throw CommandError.syntax();
            limit = call.integer(i + 1, 0, Long.MAX_VALUE, "ERR LIMIT can't be negative");
        }
        call.reply().integer(
                visitIntersection(sets(call, 2, end), limit == 0 ? Long.MAX_VALUE : limit, _ -> {
                }));
    }

    private static void reply(Invocation call, List<byte[]> treeKeys) {
        call.reply().set(treeKeys.size());
        StoredSet.forEach(treeKeys, call.work(), call.reply()::bulkString);
    }

    private static void store(Invocation call, List<byte[]> treeKeys, boolean staysLarge) {
        var key = call.key(1);
        if (!treeKeys.isEmpty()) {
            var stored = StoredSet.load(call, key, treeKeys);
            if (staysLarge) stored.setLarge(true);
            call.keys().announce(key, call.name());
        } else if (call.keys().delete(key)) {
            call.keys().announce(key, StagedDatabase.GENERIC_EVENT, "del");
        }
        call.reply().integer(treeKeys.size());
    }
}
