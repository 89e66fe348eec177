package org.bellwether.api;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A command of Redis with its arguments, for a [Command.Call] or a [Read.Query].
///
/// The response is a [Result.Output] with the reply in Redis's protocol, or [Refusal.Rejected] with
/// Redis's error. A blocking command that finds nothing gets [Result.Absent].
///
/// @param arguments without the command's name; the name of a subcommand is the first
/// @param isResp3   whether the reply is in version 3 of the protocol, and not in version 2
public record RedisCall(RedisSignature signature, List<Bytes> arguments, boolean isResp3) {
    /// @throws IllegalArgumentException if the command does not take this number of arguments
    public RedisCall {
        arguments = List.copyOf(arguments);
        int arity = signature.arity();
        if (arity > 0 ? arguments.size() + 1 != arity : arguments.size() + 1 < -arity) {
            throw new IllegalArgumentException(
                    signature.name() + " does not take " + arguments.size() + " arguments");
        }
    }

    /// Creates a call of a command from the enum.
    ///
    /// @deprecated see [RedisCommand]
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // The annotation would need a library.
    public RedisCall(RedisCommand command, List<Bytes> arguments, boolean isResp3) {
        this((RedisSignature) command, arguments, isResp3);
    }

    /// Returns a call whose arguments are texts, with a reply in version 2 of the protocol.
    ///
    /// @deprecated see [RedisCommand]
    @Deprecated
    public static RedisCall of(RedisCommand command, String... arguments) {
        return new RedisCall(command, Stream.of(arguments).map(Bytes::utf8).toList(), false);
    }

    /// Returns the command in the enum.
    ///
    /// @throws IllegalArgumentException if the command is newer than the enum
    /// @deprecated use [#signature]
    @Deprecated
    public RedisCommand command() {
        return RedisCommand.valueOf(signature.name());
    }

    /// Returns the keys among the arguments.
    public List<Bytes> keys() {
        return signature.keys(arguments);
    }

    /// Returns what the call does with keys.
    public KeyUse keyUse() {
        return signature.keyUse(arguments);
    }

    /// Returns the keys whose values the reply or another key may show.
    public List<Bytes> readKeys() {
        return keyUse().read();
    }

    /// Returns the keys that the call may change.
    public List<Bytes> writtenKeys() {
        return keyUse().written();
    }

    /// Whether the call may read keys that it does not name: `SORT` with a `*` after `BY` or `GET`.
    public boolean readsOtherKeys() {
        return keyUse().reach() == KeyUse.Reach.READS_ANY;
    }

    long bytes() {
        long bytes = 0;
        for (var argument : arguments)
            bytes += Integer.BYTES + argument.length();
        return bytes;
    }

    @Nullable
    Refusal check(Limits limits) {
        var refusal = limits.checkEach(keys());
        return refusal != null || signature.takesPayload()
                ? refusal
                : Limits.firstRefusal(arguments, each -> limits.checkValue(each.length()));
    }
}
