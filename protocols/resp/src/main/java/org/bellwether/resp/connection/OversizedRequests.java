package org.bellwether.resp.connection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Set;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.frontend.security.CommandKind;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.resp.protocol.LargeRequests;
import org.bellwether.resp.protocol.ParseResult;
import org.bellwether.resp.protocol.RequestParser;
import org.bellwether.resp.session.Action;
import org.bellwether.resp.session.RespPortState;
import org.bellwether.resp.session.ServedCommand;
import org.jspecify.annotations.Nullable;

/// Decides which commands may be [large][LargeRequests], and names the limit that a request exceeds
/// which the parser has skipped.
final class OversizedRequests {
    /// They have no keys, but take data. The other such commands work on the event loop with their
    /// names, patterns and settings.
    private static final Set<String> LARGE_WITHOUT_KEYS = Set.of("echo", "ping", "script|load",
            "function|load", "function|restore", "import|apply", "publish", "spublish");
    /// The name of a command, which the limit of a write does not count.
    private static final int NAME_BYTES = 64;

    private OversizedRequests() {}

    /// @param writeLimits see [org.bellwether.store.RedisStore#writeLimits]
    static LargeRequests largeRequests(CommandTable<ServedCommand> table, Limits writeLimits) {
        return new LargeRequests(writeLimits.argumentsMax() + 1,
                writeLimits.requestBytesMax() + NAME_BYTES, names -> mayBeLarge(table.find(names)));
    }

    /// `SET` and its variants have an exception for their one large value instead.
    private static boolean mayBeLarge(@Nullable ServedCommand command) {
        if (command == null) return false;
        byte[] name = command.name().getBytes(ISO_8859_1);
        if (RequestParser.canBeLargeValue(name, 2) || RequestParser.canBeLargeValue(name, 3))
            return false;
        return command.action() instanceof Action.Reads || command.action() instanceof Action.Writes
                || command.action() instanceof Action.RunsScript
                || LARGE_WITHOUT_KEYS.contains(command.name());
    }

    /// Returns the limit that the request exceeds.
    static Refusal.OverLimit excess(ServedCommand command, ParseResult.TooLarge request,
            RespPortState server) {
        if (mayBeLarge(command)) {
            var excess = excessOfLarge(command, request, server.store().writeLimits());
            // The limits may have risen while the request arrived.
            if (excess.actual() > excess.limit()) return excess;
        }
        return excessOfUsual(command, request, server.store().limits());
    }

    private static Refusal.OverLimit excessOfLarge(ServedCommand command,
            ParseResult.TooLarge request,
            Limits limits) {
        int length = request.largeArgumentBytes();
        if (request.count() - 1 > limits.argumentsMax()) {
            return new Refusal.OverLimit("command", request.count() - 1, limits.argumentsMax(),
                    "arguments");
        }
        if (length <= limits.valueBytesMax() || request.largeArgument() < 0
                || !hasOnlyKeysAndValues(command)) {
            return new Refusal.OverLimit("command", request.bytes() - request.names().raw(0).length,
                    limits.requestBytesMax(), "bytes");
        }
        return command.spec().isFixedKey(request.largeArgument(), request.count())
                ? new Refusal.OverLimit(Subject.KEY, length, limits.keyBytesMax(), "bytes")
                : new Refusal.OverLimit(Subject.VALUE, length, limits.valueBytesMax(), "bytes");
    }

    private static boolean hasOnlyKeysAndValues(ServedCommand command) {
        return !command.spec().keys().isEmpty() && !command.is(CommandFlag.MOVABLEKEYS)
                && command.permissions().kind() != CommandKind.RESTORE;
    }

    private static Refusal.OverLimit excessOfUsual(ServedCommand command,
            ParseResult.TooLarge request,
            Limits limits) {
        int length = request.largeArgumentBytes();
        if (request.largeArgument() >= 0) {
            boolean isPayload = command.permissions().kind() == CommandKind.RESTORE
                    && request.largeArgument() > 1;
            if (command.spec().keys().isEmpty() || command.is(CommandFlag.MOVABLEKEYS) || isPayload)
                return new Refusal.OverLimit("argument", length, limits.respArgumentBytesMax(),
                        "bytes");
            if (RequestParser.canBeLargeValue(request.names().raw(0), request.largeArgument())
                    && length > Limits.STRING_BYTES_MAX)
                return new Refusal.OverLimit(Subject.VALUE, length, Limits.STRING_BYTES_MAX,
                        "bytes");
            return command.spec().isFixedKey(request.largeArgument(), request.count())
                    ? new Refusal.OverLimit(Subject.KEY, length, limits.keyBytesMax(), "bytes")
                    : new Refusal.OverLimit(Subject.VALUE, length, limits.valueBytesMax(), "bytes");
        }
        if (request.count() > Limits.RESP_ARGUMENTS_MAX)
            return new Refusal.OverLimit("command", request.count(), Limits.RESP_ARGUMENTS_MAX,
                    "arguments");
        return new Refusal.OverLimit("command", request.bytes() - request.names().raw(0).length,
                command.is(CommandFlag.WRITE)
                        ? limits.batchBytesMax()
                        : limits.respRequestBytesMax(),
                "bytes");
    }
}
