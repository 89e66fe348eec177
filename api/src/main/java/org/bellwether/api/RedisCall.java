package org.bellwether.api;

import java.util.List;
import java.util.stream.Stream;

/// A [StoreCall] of a command from the enum, for a [Command.Call] or a [Read.Query].
///
/// @param arguments without the command's name; the name of a subcommand is the first
/// @param isResp3   whether the reply is in version 3 of the protocol, and not in version 2
/// @deprecated see [RedisCommand]
@Deprecated
public record RedisCall(RedisCommand command, List<Bytes> arguments, boolean isResp3) {
    /// @throws IllegalArgumentException if the command does not take this number of arguments
    public RedisCall {
        arguments = new StoreCall(command, arguments, isResp3).arguments();
    }

    /// Returns a call whose arguments are texts, with a reply in version 2 of the protocol.
    public static RedisCall of(RedisCommand command, String... arguments) {
        return new RedisCall(command, Stream.of(arguments).map(Bytes::utf8).toList(), false);
    }

    /// Returns the same call in the form that a node uses.
    public StoreCall storeCall() {
        return new StoreCall(command, arguments, isResp3);
    }

    /// Returns the keys among the arguments.
    public List<Bytes> keys() {
        return command.keys(arguments);
    }

    /// Returns the keys whose values the reply or another key may show.
    public List<Bytes> readKeys() {
        return command.keyUse(arguments).read();
    }

    /// Returns the keys that the call may change.
    public List<Bytes> writtenKeys() {
        return command.keyUse(arguments).written();
    }

    /// Whether the call may read keys that it does not name: `SORT` with a `*` after `BY` or `GET`.
    public boolean readsOtherKeys() {
        return command.keyUse(arguments).reach() == KeyUse.Reach.READS_ANY;
    }
}
