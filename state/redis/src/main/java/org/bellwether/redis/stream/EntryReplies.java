package org.bellwether.redis.stream;

import org.bellwether.machine.tree.TreeCursor;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.stream.StreamKeys.Span;
import org.jspecify.annotations.Nullable;

/// The parts of replies that contain entries.
final class EntryReplies {
    private static final int ID_STEPS = 3;

    private EntryReplies() {}

    /// Writes an array of the entries with these indexes.
    static void entries(Invocation call, StoredStream stream, Span indexes) {
        call.reply().array(indexes.size());
        var cursor = stream.at(indexes.from());
        for (long left = indexes.size(); left > 0; left--, cursor.next())
            entry(call, cursor);
    }

    static void entry(Invocation call, TreeCursor entry) {
        entry(call, StreamId.atEndOf(entry.key()), entry.value());
    }

    /// @param fields null for a deleted entry
    static void entry(Invocation call, StreamId id, byte @Nullable [] fields) {
        entry(call, id, fields, 0);
    }

    /// @param more elements that the caller adds to the entry
    static void entry(Invocation call, StreamId id, byte @Nullable [] fields, int more) {
        var reply = call.reply();
        reply.array(2L + more);
        id(call, id);
        if (fields == null) {
            reply.nullArray();
            return;
        }
        var strings = EntryFields.decode(fields, call.work());
        reply.array(strings.size());
        for (var string : strings)
            reply.bulkString(string);
    }

    static void id(Invocation call, StreamId id) {
        call.work().add(ID_STEPS);
        call.reply().bulkString(id.toString());
    }
}
