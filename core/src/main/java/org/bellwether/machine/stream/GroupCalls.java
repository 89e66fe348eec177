package org.bellwether.machine.stream;

import java.util.Map;
import org.bellwether.api.RedisCommand;
import org.bellwether.machine.call.CallError;
import org.bellwether.machine.call.Handler;
import org.bellwether.machine.call.Invocation;

/// The subcommands of `XGROUP`. Their arguments begin with the subcommand, the key and the group.
final class GroupCalls {
    private static final int KEY_AT = 2;
    private static final int GROUP_AT = 3;
    private static final int FIRST_OPTION_AT = 5;

    private GroupCalls() {}

    private record Options(boolean createsStream, long entriesRead) {}

    static void register(Map<RedisCommand, Handler> handlers) {
        handlers.put(RedisCommand.XGROUP_CREATE, GroupCalls::create);
        handlers.put(RedisCommand.XGROUP_CREATECONSUMER, GroupCalls::createConsumer);
        handlers.put(RedisCommand.XGROUP_DELCONSUMER, GroupCalls::deleteConsumer);
        handlers.put(RedisCommand.XGROUP_DESTROY, GroupCalls::destroy);
        handlers.put(RedisCommand.XGROUP_SETID, GroupCalls::setId);
    }

    private static void create(Invocation call) {
        var options = options(call);
        var stream = options.createsStream ? StoredStream.findOrCreate(call, KEY_AT) : stream(call);
        if (call.count() > FIRST_OPTION_AT + 3) throw syntax(call);
        var id = call.is(4, "$") ? stream.lastId() : StreamArguments.id(call, 4);
        if (stream.group(call.argument(GROUP_AT)) != null)
            throw new CallError("BUSYGROUP Consumer Group name already exists");
        var group = new ConsumerGroup(stream, call.argument(GROUP_AT), stream.newNumber());
        group.setPosition(id, options.entriesRead);
        group.save();
        call.keys().announce(call.key(KEY_AT), "xgroup-create");
        call.reply().ok();
    }

    private static void setId(Invocation call) {
        var options = options(call);
        var group = group(call);
        if (call.count() > FIRST_OPTION_AT + 2) throw syntax(call);
        var id = call.is(4, "$") ? group.stream().lastId() : StreamArguments.idOrEnd(call, 4, 0);
        group.setPosition(id, options.entriesRead);
        group.save();
        call.keys().announce(call.key(KEY_AT), "xgroup-setid");
        call.reply().ok();
    }

    private static void destroy(Invocation call) {
        var group = stream(call).group(call.argument(GROUP_AT));
        if (group != null) {
            group.destroy();
            call.keys().announce(call.key(KEY_AT), "xgroup-destroy");
        }
        call.reply().flag(group != null);
    }

    private static void createConsumer(Invocation call) {
        var group = group(call);
        boolean isNew = group.consumer(call.argument(4)) == null;
        if (isNew) group.touch(call.argument(4), KEY_AT);
        call.reply().flag(isNew);
    }

    private static void deleteConsumer(Invocation call) {
        var group = group(call);
        var consumer = group.consumer(call.argument(4));
        call.reply().integer(consumer == null ? 0 : group.delete(consumer));
        if (consumer != null) call.keys().announce(call.key(KEY_AT), "xgroup-delconsumer");
    }

    private static Options options(Invocation call) {
        boolean createsStream = false;
        long entriesRead = StoredStream.UNKNOWN;
        for (int i = FIRST_OPTION_AT; i < call.count(); i++) {
            if (call.command() == RedisCommand.XGROUP_CREATE && call.is(i, "mkstream")) {
                createsStream = true;
            } else if (call.is(i, "entriesread") && i + 1 < call.count()) {
                entriesRead = call.integer(++i);
                if (entriesRead < StoredStream.UNKNOWN)
                    throw new CallError("ERR value for ENTRIESREAD must be positive or -1");
            } else {
                throw syntax(call);
            }
        }
        return new Options(createsStream, entriesRead);
    }

    private static StoredStream stream(Invocation call) {
        var stream = StoredStream.find(call, KEY_AT);
        if (stream != null) return stream;
        throw new CallError("ERR The XGROUP subcommand requires the key to exist. Note that for"
                + " CREATE you may want to use the MKSTREAM option to create an empty stream"
                + " automatically.");
    }

    private static ConsumerGroup group(Invocation call) {
        var group = stream(call).group(call.argument(GROUP_AT));
        if (group == null) throw StreamArguments.noSuchGroup(call);
        return group;
    }

    private static CallError syntax(Invocation call) {
        return StreamArguments.subcommandSyntax(call, "XGROUP");
    }
}
