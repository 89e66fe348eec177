package org.bellwether.api;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// A write of a remote client, whose fate the client can learn later from any node. It
/// needs cluster version 11.
///
/// A client has a *slot* for each of its open writes, and numbers the writes of a slot. For each
/// slot, the cluster keeps only the last number that has changed something, with its outcome. It
/// runs no write with that number or a lower one.
///
/// The client sends a number with its command until a node may have performed it. If that reply is
/// lost, it *settles* the number: it sends it without a command, and gets either the stored outcome or
/// [#NOT_RUN]. The second is stored too, so a first attempt that is still on its way is dropped. The
/// client can then send the command under a new number.
///
/// @param slot        names the user, the client and the slot
/// @param untilMillis by the cluster's clock for durations. The slot is kept at least until then,
///                    and the write does not run afterwards, so a forgotten write never runs again
/// @param command     null to settle the number
public record NumberedWrite(Bytes slot, long number, long untilMillis,
        @Nullable Command command) implements Command {
    /// How far [#untilMillis] may lie ahead.
    public static final Duration KEPT_MAX = Duration.ofMinutes(10);
    /// The write with this number has changed nothing, and never will.
    public static final Outcome NOT_RUN = new Outcome.Refused(
            new Refusal.Conflict("the client has withdrawn this write"));
    /// This request has done nothing, and the cluster cannot tell what an earlier one did.
    public static final Outcome FORGOTTEN = new Outcome.Refused(
            new Refusal.Conflict("the cluster does not remember this write"));

    public NumberedWrite {
        Objects.requireNonNull(slot, "slot");
        if (command != null && !mayContain(command))
            throw new IllegalArgumentException("this command cannot have a number");
    }

    /// Whether a second run of the command could have another effect or result than the first, and
    /// the state machine performs it.
    public static boolean mayContain(Command command) {
        return command instanceof Plain || command instanceof Transaction || command instanceof Txn
                || command instanceof Once || command instanceof LeaseEdit.Grant
                || command instanceof LeaseEdit.Revoke || command instanceof FeedEdit.Create
                || command instanceof FeedEdit.Delete;
    }

    @Override
    public List<Bytes> keys() {
        return command == null ? List.of() : command.keys();
    }

    @Override
    public boolean isUnconditional() {
        return command != null && command.isUnconditional();
    }

    @Override
    public boolean onlyRemoves() {
        return command == null || command.onlyRemoves();
    }

    @Override
    public long bytes() {
        return slot.length() + (command == null ? 0 : command.bytes());
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        return command == null ? null : command.check(limits);
    }
}
