package org.bellwether.redis.stream;

import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.STREAM;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.stream.StreamKeys.Span;
import org.bellwether.redis.toolkit.CommandError;

/// `XDELEX` and `XACKDEL`, which delete entries with regard to the groups that use them.
public final class EntryDeletion {
    private static final int NOT_FOUND = -1;
    private static final int DELETED = 1;
    private static final int STILL_USED = 2;

    private final Invocation call;
    private GroupReferences references = GroupReferences.KEEPREF;

    private EntryDeletion(Invocation call) {
        this.call = call;
    }

    public static List<CommandDefinition> definitions() {
        return List.of(
                STREAM.command("xackdel", -6, WRITE, FAST).key(RW, UPDATE, DELETE)
                        .linearIn("IDs given")
                        .handledBy(call -> new EntryDeletion(call).perform(true))
                        .since("8.2.0", "Acknowledges entries for a group, and deletes them."),
                STREAM.command("xdelex", -5, WRITE, FAST).key(RW, DELETE).linearIn("IDs given")
                        .handledBy(call -> new EntryDeletion(call).perform(false))
                        .since("8.2.0", "Deletes entries, with a choice about their groups."));
    }

    private void perform(boolean acknowledges) {
        var stream = StoredStream.find(call, call.key(1));
        var ids = parseOptions(acknowledges ? 3 : 2);
        var group = stream == null || !acknowledges ? null : stream.group(call.raw(2));
        call.reply().array(ids.size());
        if (stream == null || acknowledges && group == null) {
            for (int i = 0; i < ids.size(); i++)
                call.reply().integer(NOT_FOUND);
            return;
        }
        var groups = references == GroupReferences.KEEPREF
                ? List.<ConsumerGroup>of()
                : stream.groups();
        long length = stream.length();
        for (int i = (int) ids.from(); i < ids.to(); i++) {
            var id = StreamArguments.id(call, i);
            if (group != null && !group.acknowledge(id))
                call.reply().integer(NOT_FOUND);
            else if (!references.release(groups, id))
                call.reply().integer(STILL_USED);
            else
                call.reply().integer(stream.delete(id) || acknowledges ? DELETED : NOT_FOUND);
        }
        if (stream.length() < length) call.keys().announce(call.key(1), "xdel");
    }

    /// Returns the positions of the IDs.
    private Span parseOptions(int from) {
        Span ids = null;
        boolean hasChoice = false;
        for (int i = from; i < call.count(); i++) {
            var choice = GroupReferences.at(call, i);
            if (choice != null && !hasChoice) {
                references = choice;
                hasChoice = true;
            } else if (call.is(i, "ids") && i + 1 < call.count()) {
                ids = StreamArguments.countedIds(call, i + 1,
                        "ERR Number of IDs must be a positive integer",
                        "ERR The `numids` parameter must match the number of arguments");
                i = (int) ids.to() - 1;
            } else {
                throw CommandError.syntax();
            }
        }
        if (ids == null) throw new CommandError("ERR IDS option is required");
        return ids;
    }
}
