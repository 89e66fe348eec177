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
        arguments = List.copyOf(arguments);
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

    /// Returns the first version of the cluster's rules that knows this call.
    public int firstVersion() {
        return signature.firstVersion(arguments);
    }

    long bytes() {
        long bytes = 0;
        for (var argument : arguments)
            bytes += Integer.BYTES + argument.length();
        return bytes;
    }

    @Nullable
    Refusal check(Limits limits) {
        if (arguments.size() > limits.argumentsMax()) {
            return new Refusal.OverLimit("command", arguments.size(), limits.argumentsMax(),
                    "arguments");
        }
        var refusal = limits.checkEach(keys());
        return refusal != null || signature.takesPayload()
                ? refusal
                : Limits.firstRefusal(arguments, each -> limits.checkValue(each.length()));
    }
}
