package org.bellwether.machine.hyperloglog;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.string.StringValue;
import org.jspecify.annotations.Nullable;

/// The commands on HyperLogLogs.
public final class HyperLogLogs {
    private HyperLogLogs() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.PFADD, HyperLogLogs::add);
        handlers.put(RedisCommand.PFCOUNT, HyperLogLogs::count);
        handlers.put(RedisCommand.PFMERGE, HyperLogLogs::merge);
    }

    private static void add(Invocation call) {
        var found = find(call, 1);
        var sketch = found == null ? Sketch.empty(call.work()) : found;
        boolean isChanged = found == null;
        for (int i = 2; i < call.count(); i++)
            isChanged |= sketch.add(call.argument(i));
        if (isChanged) store(call, sketch);
        call.reply().flag(isChanged);
    }

    /// Unlike Redis, it does not store the count in the value, so that it needs no entry in the log.
    private static void count(Invocation call) {
        var union = new Registers(call.work());
        for (int i = 1; i < call.count(); i++) {
            var sketch = find(call, i);
            if (sketch == null) continue;
            if (call.count() == 2 && sketch.hasCachedCount()) {
                call.reply().integer(sketch.cachedCount());
                return;
            }
            sketch.mergeInto(union);
        }
        call.reply().integer(union.estimate());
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
