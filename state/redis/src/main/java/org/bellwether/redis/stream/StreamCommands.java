package org.bellwether.redis.stream;

import static org.bellwether.redis.command.CommandFlag.BLOCKING;
import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.STREAM;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.KeyUse;
import org.bellwether.api.WaitForm;
import org.bellwether.jobs.QueueRole;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.stream.StreamKeys.Span;
import org.bellwether.redis.toolkit.CommandError;

/// The commands on streams. This class has those that add, remove and list entries.
public final class StreamCommands {
    private static final String RANGE = "O(log(N)+M) for M of N entries.";

    private StreamCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                STREAM.command("xadd", -5, WRITE, DENYOOM, FAST).key(RW, UPDATE)
                        .inQueues(QueueRole.ADDITION)
                        .tips("nondeterministic_output").linearIn("entries trimmed")
                        .handledBy(StreamCommands::xadd)
                        .since("5.0.0", "Appends an entry, and can trim the stream."),
                STREAM.command("xcfgset", -2, WRITE, FAST).key(RW, UPDATE)
                        .handledBy(IdempotentAdd::configure)
                        .since("8.6.0", "Sets for how long a stream recognises repeated entries."),
                STREAM.command("xdel", -3, WRITE, FAST).key(RW, DELETE)
                        .linearIn("IDs given")
                        .handledBy(StreamCommands::xdel)
                        .since("5.0.0", "Deletes entries."),
                STREAM.command("xidmprecord", 5, WRITE, DENYOOM, FAST).key(RW, UPDATE)
                        .handledBy(IdempotentAdd::addRecord)
                        .since("8.6.2", "Notes the producer and the name of an existing entry."),
                STREAM.command("xlen", 2, READONLY, FAST).key(RO)
                        .handledBy(StreamCommands::xlen)
                        .since("5.0.0", "Counts the entries."),
                STREAM.command("xrange", -4, READONLY).key(RO, ACCESS).cost(RANGE)
                        .handledBy(call -> range(call, false))
                        .since("5.0.0", "Returns the entries between two IDs."),
                STREAM.command("xrestore", -6, WRITE, DENYOOM).in(AclCategory.DANGEROUS)
                        .key(RW, UPDATE).linearIn("IDs given")
                        .handledBy(StreamRestoring::perform)
                        .since("8.6.2", "Adds pending entries or consumers, for `bell import`."),
                STREAM.command("xrevrange", -4, READONLY).key(RO, ACCESS).cost(RANGE)
                        .handledBy(call -> range(call, true))
                        .since("5.0.0", "Returns the entries between two IDs, the newest first."),
                STREAM.command("xsetid", -3, WRITE, DENYOOM, FAST).key(RW, UPDATE)
                        .handledBy(StreamCommands::xsetid)
                        .since("5.0.0", "Sets the last ID of a stream."),
                STREAM.command("xtrim", -4, WRITE).key(RW, DELETE)
                        .tips("nondeterministic_output").linearIn("entries removed")
                        .handledBy(StreamCommands::xtrim)
                        .since("5.0.0", "Removes the oldest entries."),
                STREAM.command("xread", -4, READONLY, BLOCKING).streamKeys(1, RO, ACCESS)
                        .cost(RANGE).waits(WaitForm.STREAM_READ, ValueType.STREAM)
                        .handledBy(call -> StreamReading.perform(call, false))
                        .since("5.0.0", "Returns the entries after an ID, and can wait for them."),
                STREAM.command("xreadgroup", -StreamWaits.GROUP_READ_WORDS_MIN, WRITE, BLOCKING)
                        .inQueues(QueueRole.GROUP_READ)
                        .streamKeys(4, RO, ACCESS)
                        .cost(RANGE).waits(WaitForm.GROUP_READ, ValueType.STREAM)
                        .withoutWait(StreamWaits::withoutBlock)
                        .keyUse((_, flagged) -> KeyUse.updating(flagged.read()))
                        .handledBy(call -> StreamReading.perform(call, true))
                        .since("5.0.0", "Like XREAD, for a consumer of a group."));
    }

    private static void xadd(Invocation call) {
        var trimming = new Trimming(call);
        var producer = new IdempotentAdd(call);
        boolean creates = true;
        int idAt = 2;
        while (idAt < call.count()) {
            int next = trimming.parse(idAt);
            if (next == idAt) {
                next = producer.parse(idAt);
                if (next == idAt && !call.is(idAt, "nomkstream")) break;
                if (next == idAt) {
                    creates = false;
                    next++;
                }
            }
            idAt = next;
        }
        boolean usesClock = idAt == call.count() || call.is(idAt, "*");
        var millis = usesClock ? null : StreamArguments.millisBeforeStar(call, idAt);
        var given = usesClock || millis != null ? null : StreamArguments.id(call, idAt);
        trimming.check(false);
        producer.check(usesClock);
        var fields = fields(call, idAt + 1);
        if (StreamId.MIN.equals(given))
            throw new CommandError("ERR The ID specified in XADD must be greater than 0-0");
        var stream = creates
                ? StoredStream.findOrCreate(call, call.key(1))
                : StoredStream.find(call, call.key(1));
        if (stream == null) {
            call.reply().nullBulkString();
            return;
        }
        var earlier = producer.findEarlier(stream, fields);
        if (earlier != null) {
            EntryReplies.id(call, earlier);
            return;
        }
        var lowest = stream.lastId().next();
        if (lowest == null) {
            throw new CommandError(
                    "ERR The stream has exhausted the last possible ID, unable to add more items");
        }
        var id = given != null
                ? given
                : new StreamId(millis != null ? millis : Math.max(0, call.nowMillis()), 0);
        if (lowest.isAfter(id)) {
            // The last ID is a part of the replicated state, so IDs rise when the clock goes back.
            if (!usesClock && (given != null || lowest.millis() != id.millis())) {
                throw new CommandError("ERR The ID specified in XADD is equal or smaller than the"
                        + " target stream top item");
            }
            id = lowest;
        }
        stream.append(id, fields);
        producer.remember(stream, id);
        EntryReplies.id(call, id);
        call.keys().announce(call.key(1), "xadd");
        trimming.apply(stream);
    }

    private static List<byte[]> fields(Invocation call, int from) {
        int count = call.count() - from;
        if (count < 2 || count % 2 != 0) throw CommandError.wrongNumber(call.name());
        var fields = new ArrayList<byte[]>(count);
        for (int i = from; i < call.count(); i++)
            fields.add(call.raw(i));
        return fields;
    }

    private static void xtrim(Invocation call) {
        var trimming = new Trimming(call);
        for (int at = 2; at < call.count();) {
            int next = trimming.parse(at);
            if (next == at) throw CommandError.syntax();
            at = next;
        }
        trimming.check(true);
        var stream = StoredStream.find(call, call.key(1));
        call.reply().integer(stream == null ? 0 : trimming.apply(stream));
    }

    private static void xdel(Invocation call) {
        var stream = StoredStream.find(call, call.key(1));
        long deleted = 0;
        for (int i = 2; stream != null && i < call.count(); i++) {
            if (stream.delete(StreamArguments.id(call, i))) deleted++;
        }
        if (deleted > 0) call.keys().announce(call.key(1), "xdel");
        call.reply().integer(deleted);
    }

    private static void xlen(Invocation call) {
        var stream = StoredStream.find(call, call.key(1));
        call.reply().integer(stream == null ? 0 : stream.length());
    }

    private static void range(Invocation call, boolean isReverse) {
        var first = StreamArguments.start(call, isReverse ? 3 : 2);
        var last = StreamArguments.end(call, isReverse ? 2 : 3);
        long count = Long.MAX_VALUE;
        for (int i = 4; i < call.count(); i += 2) {
            if (!call.is(i, "count") || i + 1 == call.count()) throw CommandError.syntax();
            count = call.integer(i + 1);
        }
        var stream = StoredStream.find(call, call.key(1));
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
            EntryReplies.entries(call, stream, indexes.first(count));
            return;
        }
        long left = Math.min(count, indexes.size());
        call.reply().array(left);
        for (var cursor = stream.at(indexes.to() - 1); left > 0; left--, cursor.previous())
            EntryReplies.entry(call, cursor);
    }

    private static void xsetid(Invocation call) {
        var id = StreamArguments.id(call, 2);
        long added = -1;
        var maxDeleted = StreamId.MIN;
        for (int i = 3; i < call.count(); i += 2) {
            if (i + 1 == call.count()) throw CommandError.syntax();
            if (call.is(i, "entriesadded")) {
                added = call.integer(i + 1);
                if (added < 0) throw new CommandError("ERR entries_added must be positive");
            } else if (call.is(i, "maxdeletedid")) {
                maxDeleted = StreamArguments.id(call, i + 1);
                if (maxDeleted.isAfter(id))
                    throw tooSmall("ID", "provided max_deleted_entry_id");
            } else {
                throw CommandError.syntax();
            }
        }
        var stream = StoredStream.find(call, call.key(1));
        if (stream == null) throw StreamArguments.noSuchKey();
        if (!stream.isReplayOfVersion4() && stream.maxDeletedId().isAfter(id))
            throw new CommandError(
                    "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
        if (stream.lastEntryId().isAfter(id)) throw tooSmall("ID", "target stream top item");
        if (added >= 0 && added < stream.length())
            throw tooSmall("entries_added", "target stream length");
        stream.setLastId(id);
        if (added >= 0) stream.setEntriesAdded(added);
        if (!maxDeleted.equals(StreamId.MIN)) stream.setMaxDeletedId(maxDeleted);
        call.keys().announce(call.key(1), "xsetid");
        call.reply().ok();
    }

    private static CommandError tooSmall(String argument, String bound) {
        return new CommandError(
                "ERR The " + argument + " specified in XSETID is smaller than the " + bound);
    }
}
