package org.bellwether.redis.stream;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.STREAM;
import static org.bellwether.redis.command.KeyFlag.DELETE;
import static org.bellwether.redis.command.KeyFlag.INSERT;
import static org.bellwether.redis.command.KeyFlag.RW;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The subcommands of `XGROUP`. Their arguments begin with the subcommand, the key and the group.
public final class ConsumerGroupCommands {
    private static final int KEY_AT = 2;
    private static final int GROUP_AT = 3;
    private static final int FIRST_OPTION_AT = 5;

    private ConsumerGroupCommands() {}

    private record Options(boolean createsStream, long entriesRead) {}

    public static List<CommandDefinition> definitions() {
        return List.of(STREAM.container("xgroup", "5.0.0", subcommands())
                .since("5.0.0", "Commands that change consumer groups."));
    }

    private static List<CommandDefinition> subcommands() {
        return List.of(
                STREAM.command("xgroup|create", -5, WRITE, DENYOOM).key(2, RW, INSERT)
                        .handledBy(ConsumerGroupCommands::create)
                        .since("5.0.0", "Creates a consumer group."),
                STREAM.command("xgroup|createconsumer", 5, WRITE, DENYOOM)
                        .key(2, RW, INSERT)
                        .handledBy(ConsumerGroupCommands::createConsumer)
                        .since("6.2.0", "Adds a consumer to a group."),
                STREAM.command("xgroup|delconsumer", 5, WRITE).key(2, RW, DELETE)
                        .linearIn("pending entries of the consumer")
                        .handledBy(ConsumerGroupCommands::deleteConsumer)
                        .since("5.0.0", "Removes a consumer and its pending entries from a group."),
                STREAM.command("xgroup|destroy", 4, WRITE).key(2, RW, DELETE)
                        .linearIn("pending entries and consumers of the group")
                        .handledBy(ConsumerGroupCommands::destroy)
                        .since("5.0.0", "Deletes a consumer group."),
                STREAM.command("xgroup|setid", -5, WRITE).key(2, RW, UPDATE)
                        .handledBy(ConsumerGroupCommands::setId)
                        .since("5.0.0", "Sets the entry after which a group continues to read."));
    }

    private static void create(Invocation call) {
        var options = options(call, true);
        var stream = options.createsStream
                ? StoredStream.findOrCreate(call, call.key(KEY_AT))
                : stream(call);
        if (call.count() > FIRST_OPTION_AT + 3) throw syntax(call);
        var id = call.is(4, "$") ? stream.lastId() : StreamArguments.id(call, 4);
        if (stream.group(call.raw(GROUP_AT)) != null)
            throw new CommandError("BUSYGROUP Consumer Group name already exists");
        var group = new ConsumerGroup(stream, call.raw(GROUP_AT), stream.newNumber());
        group.moveTo(id, options.entriesRead);
        group.save();
        call.keys().announce(call.key(KEY_AT), "xgroup-create");
        call.reply().ok();
    }

    private static void setId(Invocation call) {
        var options = options(call, false);
        var group = group(call);
        if (call.count() > FIRST_OPTION_AT + 2) throw syntax(call);
        var id = call.is(4, "$") ? group.stream().lastId() : StreamArguments.idOrEnd(call, 4, 0);
        group.moveTo(id, options.entriesRead);
        group.save();
        call.keys().announce(call.key(KEY_AT), "xgroup-setid");
        call.reply().ok();
    }

    private static void destroy(Invocation call) {
        var group = stream(call).group(call.raw(GROUP_AT));
        if (group != null) {
            group.destroy();
            call.keys().announce(call.key(KEY_AT), "xgroup-destroy");
        }
        call.reply().flag(group != null);
    }

    private static void createConsumer(Invocation call) {
        var group = group(call);
        boolean isNew = group.consumer(call.raw(4)) == null;
        if (isNew) group.see(call.raw(4), call.key(KEY_AT));
        call.reply().flag(isNew);
    }

    private static void deleteConsumer(Invocation call) {
        var group = group(call);
        var consumer = group.consumer(call.raw(4));
        call.reply().integer(consumer == null ? 0 : group.delete(consumer));
        if (consumer != null) call.keys().announce(call.key(KEY_AT), "xgroup-delconsumer");
    }

    private static Options options(Invocation call, boolean mayCreateStream) {
        boolean createsStream = false;
        long entriesRead = StoredStream.UNKNOWN;
        for (int i = FIRST_OPTION_AT; i < call.count(); i++) {
            if (mayCreateStream && call.is(i, "mkstream")) {
                createsStream = true;
            } else if (call.is(i, "entriesread") && i + 1 < call.count()) {
                entriesRead = call.integer(++i);
                if (entriesRead < StoredStream.UNKNOWN)
                    throw new CommandError("ERR value for ENTRIESREAD must be positive or -1");
            } else {
                throw syntax(call);
            }
        }
        return new Options(createsStream, entriesRead);
    }

    private static StoredStream stream(Invocation call) {
        var stream = StoredStream.find(call, call.key(KEY_AT));
        if (stream != null) return stream;
        throw new CommandError("ERR The XGROUP subcommand requires the key to exist. Note that for"
                + " CREATE you may want to use the MKSTREAM option to create an empty stream"
                + " automatically.");
    }

    private static ConsumerGroup group(Invocation call) {
        var group = stream(call).group(call.raw(GROUP_AT));
        if (group == null) throw StreamArguments.noSuchGroup(call);
        return group;
    }

    private static CommandError syntax(Invocation call) {
        return StreamArguments.subcommandSyntax(call, "XGROUP");
    }
}
