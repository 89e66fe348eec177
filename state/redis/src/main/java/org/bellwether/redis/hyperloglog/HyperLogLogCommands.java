package org.bellwether.redis.hyperloglog;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.HYPERLOGLOG;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;

import java.util.List;
import org.bellwether.machine.scope.StringValue;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.jspecify.annotations.Nullable;

/// The commands on HyperLogLogs.
public final class HyperLogLogCommands {
    private HyperLogLogCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                HYPERLOGLOG.command("pfadd", -2, WRITE, DENYOOM, FAST).key(RW, INSERT)
                        .linearIn("elements given")
                        .handledBy(HyperLogLogCommands::add)
                        .since("2.8.9", "Adds elements."),
                HYPERLOGLOG.command("pfcount", -2, READONLY).keyRange(1, -1, RW, ACCESS)
                        .linearIn("keys given")
                        .handledBy(HyperLogLogCommands::count)
                        .since("2.8.9", "Estimates the number of different elements."),
                HYPERLOGLOG.command("pfmerge", -2, WRITE, DENYOOM).key(RW, ACCESS, INSERT)
                        .keyRange(2, -1, RO, ACCESS).linearIn("keys given")
                        .handledBy(HyperLogLogCommands::merge)
                        .since("2.8.9", "Adds the elements of other HyperLogLogs."));
    }

    private static void add(Invocation call) {
        var found = find(call, 1);
        var sketch = found == null ? Sketch.empty(call.work()) : found;
        boolean isChanged = found == null;
        for (int i = 2; i < call.count(); i++)
            isChanged |= sketch.add(call.raw(i));
        if (isChanged) store(call, sketch);
        call.reply().flag(isChanged);
    }

    /// Unlike Redis, it does not store the count in the value, so that it needs no entry in the log.
    private static void count(Invocation call) {
        call.reply().integer(call.count() == 2
                ? call.keys().cardinality(call.key(1), () -> estimate(call))
                : estimate(call));
    }

    private static long estimate(Invocation call) {
        var union = new Registers(call.work());
        for (int i = 1; i < call.count(); i++) {
            var sketch = find(call, i);
            if (sketch == null) continue;
            if (call.count() == 2 && sketch.hasCachedCount()) return sketch.cachedCount();
            sketch.mergeInto(union);
        }
        return union.estimate();
    }

    private static void merge(Invocation call) {
        var found = find(call, 1);
        var target = found == null ? Sketch.empty(call.work()) : found;
        var union = new Registers(call.work());
        target.mergeInto(union);
        for (int i = 2; i < call.count(); i++) {
            var source = find(call, i);
            if (source == null) continue;
            source.mergeInto(union);
            if (source.isDense()) target.makeDense();
        }
        target.raiseTo(union);
        store(call, target);
        call.reply().ok();
    }

    private static @Nullable Sketch find(Invocation call, int index) {
        var value = StringValue.find(call, call.key(index));
        return value == null ? null : Sketch.of(value, call.work());
    }

    private static void store(Invocation call, Sketch sketch) {
        StringValue.replace(call, call.key(1), sketch.finish());
        call.keys().announce(call.key(1), "pfadd");
    }
}
