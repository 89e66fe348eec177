package org.bellwether.server.resp.connection;

import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.server.resp.protocol.Parsed;
import org.bellwether.server.resp.protocol.RequestParser;
import org.bellwether.server.security.CommandKind;

/// The error replies for requests that the parser has skipped, because they exceed a limit.
final class OversizedRequests {
    private OversizedRequests() {}

    /// Returns an error that names the limit.
    static String error(ServedCommand command, Parsed.TooLarge request, Limits limits) {
        return OutcomeErrors.of(new Outcome.Refused(excess(command, request, limits)));
    }

    private static Refusal excess(ServedCommand command, Parsed.TooLarge request, Limits limits) {
        int length = request.longArgumentBytes();
        if (request.longArgument() >= 0) {
            boolean isPayload = command.rights().kind() == CommandKind.RESTORE
                    && request.longArgument() > 1;
            if (command.spec().keys().isEmpty() || command.is(CommandFlag.MOVABLEKEYS) || isPayload)
                return new Refusal.OverLimit("argument", length, limits.respArgumentBytesMax(),
                        "bytes");
            if (RequestParser.canBeLongValue(request.names().raw(0), request.longArgument())
                    && length > Limits.STRING_BYTES_MAX)
                return new Refusal.OverLimit(Subject.VALUE, length, Limits.STRING_BYTES_MAX,
                        "bytes");
            return command.spec().isFixedKey(request.longArgument(), request.count())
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
