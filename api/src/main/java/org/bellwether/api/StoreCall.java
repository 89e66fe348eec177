package org.bellwether.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A command of Redis with its arguments, for a [Command.DefinedCall] or a
/// [Read.DefinedQuery].
///
/// The response is a [Result.Output] with the reply in Redis's protocol, or [Refusal.Rejected] with
/// Redis's error. A blocking command that finds nothing gets [Result.Absent].
///
/// @param arguments without the command's name; the name of a subcommand is the first
/// @param isResp3   whether the reply is in version 3 of the protocol, and not in version 2
public record StoreCall(RedisSignature signature, List<Bytes> arguments, boolean isResp3) {
    /// @throws IllegalArgumentException if the command does not take this number of arguments
    public StoreCall {
        arguments = LazyList.keepOrCopy(arguments);
        int arity = signature.arity();
        if (arity > 0 ? arguments.size() + 1 != arity : arguments.size() + 1 < -arity) {
            throw new IllegalArgumentException(
                    signature.name() + " does not take " + arguments.size() + " arguments");
        }
    }

    /// Returns the keys among the arguments.
    public List<Bytes> keys() {
        return signature.keys(arguments);
    }

    /// Returns what the call does with keys.
    public KeyUse keyUse() {
        return signature.keyUse(arguments);
    }

    /// Returns the size of the arguments.
    public long bytes() {
        return arguments instanceof LazyList<?> it ? it.bytes(this::countBytes) : countBytes();
    }

    /// Uses indexes, like [#check]: the JIT compiler does not inline the iterator that all immutable
    /// lists share, and each command of a script passes here.
    private long countBytes() {
        long bytes = 0;
        for (int i = 0; i < arguments.size(); i++)
            bytes += Integer.BYTES + arguments.get(i).length();
        return bytes;
    }

    @Nullable
    Refusal check(Limits limits) {
        if (arguments.size() > limits.argumentsMax()) {
            return new Refusal.OverLimit("command", arguments.size(), limits.argumentsMax(),
                    "arguments");
        }
        var keys = keys();
        Refusal refusal = null;
        for (int i = 0; refusal == null && i < keys.size(); i++)
            refusal = limits.checkKey(keys.get(i));
        if (signature.takesPayload()) return refusal;
        for (int i = 0; refusal == null && i < arguments.size(); i++)
            refusal = limits.checkValue(arguments.get(i).length());
        return refusal;
    }
}
