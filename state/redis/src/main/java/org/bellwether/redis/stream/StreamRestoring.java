package org.bellwether.redis.stream;

import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// `XRESTORE`, with which `bell import` builds a stream of any size. Unlike `XCLAIM` and `XIDMPRECORD`, it
/// needs no entry for an ID, because the entry may be deleted.
final class StreamRestoring {
    private StreamRestoring() {}

    static void perform(Invocation call) {
        var stream = StoredStream.find(call, call.key(1));
        if (stream == null) throw StreamArguments.noSuchKey();
        if (call.is(2, "pending") && call.count() % 3 == 1) {
            addPending(call, groupOf(call, stream));
        } else if (call.is(2, "consumer") && call.count() >= 7) {
            addConsumer(call, groupOf(call, stream));
        } else if (call.is(2, "message") && call.count() == 6) {
            new KnownMessages(stream).addIfNew(call.raw(3), call.raw(4),
                    StreamArguments.id(call, 5));
        } else {
            throw CommandError.syntax();
        }
        call.reply().ok();
    }

    private static ConsumerGroup groupOf(Invocation call, StoredStream stream) {
        var group = stream.group(call.raw(3));
        if (group == null) throw new CommandError("NOGROUP No such consumer group");
        return group;
    }

    /// `PENDING group id time deliveries …` adds entries without a consumer.
    private static void addPending(Invocation call, ConsumerGroup group) {
        for (int i = 4; i < call.count(); i += 3) {
            group.deliver(new ConsumerGroup.Delivery(StreamArguments.id(call, i),
                    ConsumerGroup.RELEASED.number(), call.integer(i + 1), call.integer(i + 2)));
        }
    }

    /// `CONSUMER group name seen-time active-time [id …]` gives pending entries to a consumer.
    private static void addConsumer(Invocation call, ConsumerGroup group) {
        var consumer = group.restore(call.raw(4), call.integer(5), call.integer(6));
        for (int i = 7; i < call.count(); i++) {
            var pending = group.delivery(StreamArguments.id(call, i));
            if (pending == null) throw new CommandError("ERR the entry is not pending");
            group.deliver(new ConsumerGroup.Delivery(pending.id(), consumer.number(),
                    pending.atMillis(), pending.count()));
        }
    }
}
