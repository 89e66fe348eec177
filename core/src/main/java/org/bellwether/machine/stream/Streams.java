package org.bellwether.machine.stream;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;
import org.bellwether.machine.stream.StreamKeys.Span;

/// The commands on streams. This class has those that add, remove and list entries.
public final class Streams {
    private Streams() {}

    public static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.XADD, Streams::xadd);
        handlers.put(RedisCommand.XDEL, Streams::xdel);
        handlers.put(RedisCommand.XLEN, Streams::xlen);
        handlers.put(RedisCommand.XRANGE, call -> range(call, false));
        handlers.put(RedisCommand.XREVRANGE, call -> range(call, true));
        handlers.put(RedisCommand.XSETID, Streams::xsetid);
        handlers.put(RedisCommand.XTRIM, Streams::xtrim);
        handlers.put(RedisCommand.XREAD, StreamReading::perform);
        handlers.put(RedisCommand.XREADGROUP, StreamReading::perform);
        GroupCalls.register(handlers);
        PendingCalls.register(handlers);
        StreamInfo.register(handlers);
    }

    private static void xadd(Invocation call) {
        var trimming = new Trimming(call);
        boolean creates = true;
        int idAt = 2;
        while (idAt < call.count()) {
            int next = trimming.parse(idAt);
            if (next == idAt) {
                if (!call.is(idAt, "nomkstream")) break;
                creates = false;
                next++;
            }
            idAt = next;
        }
        boolean usesClock = idAt == call.count() || call.is(idAt, "*");
        var millis = usesClock ? null : StreamArguments.millisBeforeStar(call, idAt);
        var given = usesClock || millis != null ? null : StreamArguments.id(call, idAt);
        trimming.check();
        var fields = fields(call, idAt + 1);
        if (StreamId.MIN.equals(given))
            throw new CallError("ERR The ID specified in XADD must be greater than 0-0");
        var stream = creates ? StoredStream.findOrCreate(call, 1) : StoredStream.find(call, 1);
        if (stream == null) {
            call.reply().nullString();
            return;
        }
        var lowest = stream.lastId().next();
        if (lowest == null) {
            throw new CallError(
                    "ERR The stream has exhausted the last possible ID, unable to add more items");
        }
        var id = given != null
                ? given
                : new StreamId(millis != null ? millis : Math.max(0, call.nowMillis()), 0);
        if (lowest.isAfter(id)) {
            // The last ID is a part of the replicated state, so IDs rise when the clock goes back.
            if (!usesClock && (given != null || lowest.millis() != id.millis())) {
                throw new CallError("ERR The ID specified in XADD is equal or smaller than the"
                        + " target stream top item");
            }
            id = lowest;
        }
        stream.append(id, fields);
        stream.reply(id);
        call.keys().announce(call.key(1), "xadd");
        trimming.apply(stream);
    }

    private static List<byte[]> fields(Invocation call, int from) {
        int count = call.count() - from;
        if (count < 2 || count % 2 != 0) throw CallError.wrongNumber(call.command());
        var fields = new ArrayList<byte[]>(count);
        for (int i = from; i < call.count(); i++)
            fields.add(call.argument(i));
        return fields;
    }

    private static void xtrim(Invocation call) {
        var trimming = new Trimming(call);
        for (int at = 2; at < call.count();) {
            int next = trimming.parse(at);
            if (next == at) throw CallError.syntax();
            at = next;
        }
        trimming.check();
        var stream = StoredStream.find(call, 1);
        call.reply().integer(stream == null ? 0 : trimming.apply(stream));
    }

    private static void xdel(Invocation call) {
        var stream = StoredStream.find(call, 1);
        long deleted = 0;
        for (int i = 2; stream != null && i < call.count(); i++) {
            if (stream.delete(StreamArguments.id(call, i))) deleted++;
        }
        if (deleted > 0) call.keys().announce(call.key(1), "xdel");
        call.reply().integer(deleted);
    }

    private static void xlen(Invocation call) {
        var stream = StoredStream.find(call, 1);
        call.reply().integer(stream == null ? 0 : stream.length());
    }

    private static void range(Invocation call, boolean isReverse) {
        var first = StreamArguments.start(call, isReverse ? 3 : 2);
        var last = StreamArguments.end(call, isReverse ? 2 : 3);
        long count = Long.MAX_VALUE;
        for (int i = 4; i < call.count(); i += 2) {
            if (!call.is(i, "count") || i + 1 == call.count()) throw CallError.syntax();
            count = call.integer(i + 1);
        }
        var stream = StoredStream.find(call, 1);
        if (stream == null) {
            call.reply().array(0);
            return;
        }
        if (count <= 0) {
            call.reply().nullArray();
            return;
        }
        var indexes = new Span(stream.countBefore(first), stream.countThrough(last));
        if (!isReverse) {
            stream.reply(indexes.first(count));
            return;
        }
        long left = Math.min(count, indexes.size());
        call.reply().array(left);
        for (var cursor = stream.at(indexes.to() - 1); left > 0; left--, cursor.previous())
            stream.reply(cursor);
    }

    private static void xsetid(Invocation call) {
        var id = StreamArguments.id(call, 2);
        long added = -1;
        var maxDeleted = StreamId.MIN;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 == call.count()) throw CallError.syntax();
            if (call.is(i, "entriesadded")) {
                added = call.integer(i + 1);
                if (added < 0) throw new CallError("ERR entries_added must be positive");
            } else if (call.is(i, "maxdeletedid")) {
                maxDeleted = StreamArguments.id(call, i + 1);
                if (maxDeleted.isAfter(id))
                    throw tooSmall("ID", "provided max_deleted_entry_id");
            } else {
                throw CallError.syntax();
            }
        }
        var stream = StoredStream.find(call, 1);
        if (stream == null) throw StreamArguments.noSuchKey();
        if (stream.lastEntryId().isAfter(id)) throw tooSmall("ID", "target stream top item");
        if (added >= 0 && added < stream.length())
            throw tooSmall("entries_added", "target stream length");
        stream.setLastId(id);
        if (added >= 0) stream.setEntriesAdded(added);
        if (!maxDeleted.equals(StreamId.MIN)) stream.setMaxDeletedId(maxDeleted);
        call.keys().announce(call.key(1), "xsetid");
        call.reply().ok();
    }

    private static CallError tooSmall(String argument, String bound) {
        return new CallError(
                "ERR The " + argument + " specified in XSETID is smaller than the " + bound);
    }
}
