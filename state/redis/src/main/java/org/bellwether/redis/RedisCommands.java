package org.bellwether.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.StoreCall;
import org.bellwether.machine.call.CallDefinition;
import org.bellwether.machine.call.CallTable;
import org.bellwether.machine.call.CollectionTimer;
import org.bellwether.machine.call.SortedSetLayout;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.redis.bits.BitmapCommands;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.redis.command.HandledCommand;
import org.bellwether.redis.dump.DumpCommands;
import org.bellwether.redis.geo.GeoCommands;
import org.bellwether.redis.hash.FieldExpiryCommands;
import org.bellwether.redis.hash.HashCommands;
import org.bellwether.redis.hyperloglog.HyperLogLogCommands;
import org.bellwether.redis.key.DatabaseCommands;
import org.bellwether.redis.key.ExpiryCommands;
import org.bellwether.redis.key.KeyCommands;
import org.bellwether.redis.key.ObjectCommands;
import org.bellwether.redis.list.ListCommands;
import org.bellwether.redis.set.SetAlgebraCommands;
import org.bellwether.redis.set.SetCommands;
import org.bellwether.redis.sort.SortCommands;
import org.bellwether.redis.stream.ConsumerGroupCommands;
import org.bellwether.redis.stream.EntryDeletion;
import org.bellwether.redis.stream.PendingEntryCommands;
import org.bellwether.redis.stream.StreamCommands;
import org.bellwether.redis.stream.StreamInfoCommands;
import org.bellwether.redis.stream.StreamWaits;
import org.bellwether.redis.string.StringCommands;
import org.bellwether.redis.string.StringSetCommands;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.zset.RedeliveredMembers;
import org.bellwether.redis.zset.SortedSetCommands;
import org.jspecify.annotations.Nullable;

/// All commands on keys. A new family needs a line here; a new command needs none.
public final class RedisCommands implements CallTable {
    public static final RedisCommands ALL = new RedisCommands();

    private final CommandTable<CommandDefinition> table = new CommandTable<>(Stream.of(
            StringCommands.definitions(), StringSetCommands.definitions(),
            KeyCommands.definitions(), ExpiryCommands.definitions(), ObjectCommands.definitions(),
            DatabaseCommands.definitions(), DumpCommands.definitions(), SortCommands.definitions(),
            HashCommands.definitions(), FieldExpiryCommands.definitions(),
            ListCommands.definitions(), SetCommands.definitions(), SetAlgebraCommands.definitions(),
            SortedSetCommands.definitions(), StreamCommands.definitions(),
            ConsumerGroupCommands.definitions(), PendingEntryCommands.definitions(),
            StreamInfoCommands.definitions(), EntryDeletion.definitions(),
            GeoCommands.definitions(),
            BitmapCommands.definitions(), HyperLogLogCommands.definitions())
            .flatMap(List::stream).toList());
    private final Map<String, HandledCommand> calls = table.all()
            .filter(command -> command.handled() != null).map(CommandDefinition::call)
            .collect(Collectors.toMap(HandledCommand::name, command -> command));

    private RedisCommands() {}

    /// Returns a call for [Command.DefinedCall] or [Read.DefinedQuery], with a reply in version 2 of the protocol.
    ///
    /// @param words as a client sends them, such as `"HSET", "key", "field", "value"`
    /// @throws IllegalArgumentException if no such call exists, or the number of arguments is wrong.
    ///                                  Commands such as `SET` are typed commands instead
    public static StoreCall call(String... words) {
        return call(Arguments.of(
                Stream.of(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new)), false);
    }

    /// Like [#call(String...)], for any bytes and either version of the protocol.
    public static StoreCall call(Arguments arguments, boolean isResp3) {
        var command = ALL.table.find(arguments);
        if (command == null)
            throw new IllegalArgumentException("no command on keys is named " + arguments.text(0));
        if (command.handled() == null) {
            throw new IllegalArgumentException(arguments.text(0)
                    + " is not a call: use a record of Command or Read, such as Command.Put");
        }
        return new StoreCall(command.call(), arguments.allBytes(), isResp3);
    }

    public CommandTable<CommandDefinition> table() {
        return table;
    }

    @Override
    public @Nullable CallDefinition find(String name) {
        return calls.get(name);
    }

    @Override
    public @Nullable CollectionTimer timerOf(ValueType type) {
        return switch (type) {
            case HASH -> HashCommands.TIMER;
            case ZSET -> SortedSetCommands.TIMER;
            case STRING, LIST, SET, STREAM -> null;
        };
    }

    @Override
    public SortedSetLayout sortedSets() {
        return RedeliveredMembers.LAYOUT;
    }

    @Override
    public long streamBacklog(CommandScope scope, Bytes key) {
        return StreamWaits.backlog(scope, key);
    }

    @Override
    public long undeliveredEntries(CommandScope scope, Bytes key, Bytes group) {
        return StreamWaits.undelivered(scope, key, group);
    }

    @Override
    public Bytes lastEntryId(CommandScope scope, Bytes key) {
        return StreamWaits.lastId(scope, key);
    }
}
