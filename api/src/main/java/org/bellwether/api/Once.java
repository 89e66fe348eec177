package org.bellwether.api;

import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Performs a command once, however often it is sent: a repetition within [Limits#ONCE_KEPT] gets the
/// first outcome. So it can be sent again after [Outcome.Unknown], to any node. Another command with
/// the same ID is a [Refusal.Conflict].
///
/// The cluster remembers outcomes that are applied, and failed conditions. After any other refusal,
/// the ID is still unused.
///
/// @param id      chosen by the caller, such as a random UUID
/// @param command one on keys, or the grant or the revocation of a lease
public record Once(Bytes id, Command command) implements Command {
    private static final int ID_BYTES_MAX = 512;

    public Once {
        Objects.requireNonNull(id, "id");
        if (!(command instanceof Plain || command instanceof Transaction || command instanceof Txn
                || command instanceof LeaseEdit.Grant || command instanceof LeaseEdit.Revoke))
            throw new IllegalArgumentException("this command cannot be performed once");
    }

    /// Gives a command a random ID.
    public static Once of(Command command) {
        return new Once(Bytes.utf8(UUID.randomUUID().toString()), command);
    }

    @Override
    public List<Bytes> keys() {
        return command.keys();
    }

    @Override
    public boolean onlyRemoves() {
        return command.onlyRemoves();
    }

    @Override
    public long bytes() {
        return id.length() + command.bytes();
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        return id.length() > ID_BYTES_MAX
                ? new Refusal.OverLimit("idempotency key", id.length(), ID_BYTES_MAX, "bytes")
                : command.check(limits);
    }
}
