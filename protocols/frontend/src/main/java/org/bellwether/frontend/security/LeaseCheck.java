package org.bellwether.frontend.security;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.contract.KeyValueStore;
import org.jspecify.annotations.Nullable;

/// Checks the keys that a write affects through a lease. A user must be allowed to write all keys of
/// a lease to revoke it, or to attach a key to it unless the lease is its own.
///
/// The leader lists the keys before the write is sent, so the check covers each key that was
/// attached before the request began. A revocation also deletes a key that is attached while it
/// runs. The writer of that key has accepted that it ends with the lease.
public final class LeaseCheck {
    private static final Outcome FORBIDDEN = new Outcome.Refused(
            new Refusal.Forbidden("this user may not change all keys of this lease"));
    /// The write was not sent, so its outcome is known.
    private static final Outcome UNANSWERED = new Outcome.Overloaded(Outcome.Busy.NO_LEADER,
            "the leader has not listed the keys of the lease in time");

    private final KeyValueStore store;
    private final Login login;
    private final List<LeaseEdit.Describe> questions;

    private LeaseCheck(KeyValueStore store, Login login, List<LeaseEdit.Describe> questions) {
        this.store = store;
        this.login = login;
        this.questions = questions;
    }

    /// Returns null if the write needs no check.
    static @Nullable LeaseCheck of(Command command, KeyValueStore store, Login login) {
        if (login.access().allowsAll(Permission.WRITE, Bytes.EMPTY)) return null;
        if (command instanceof NumberedWrite numbered)
            return numbered.command() == null ? null : of(numbered.command(), store, login);
        if (command instanceof Once once) return of(once.command(), store, login);
        if (command instanceof LeaseEdit.Revoke(long id, var user))
            return new LeaseCheck(store, login, List.of(new LeaseEdit.Describe(id, user)));
        if (!(command instanceof Txn txn)) return null;
        var leases = new LinkedHashSet<Long>();
        txn.forEach(_ -> {
        }, op -> leases.add(leaseOf(op)));
        leases.removeIf(id -> id == Traits.NO_LEASE || store.isLeaseOf(id, login.user()));
        if (leases.isEmpty()) return null;
        return new LeaseCheck(store, login,
                leases.stream().map(id -> new LeaseEdit.Describe(id, LeaseEdit.ANY_USER)).toList());
    }

    private static long leaseOf(Txn.Op op) {
        return switch (op) {
            case Txn.Put put -> put.traits().lease();
            case Txn.Update update -> leaseOf(update.put());
            case Txn.Increment _, Txn.Delete _, Txn.Get _, Txn.Nested _ -> Traits.NO_LEASE;
        };
    }

    /// Asks for one lease at a time, and then calls one of the callbacks on the event loop.
    ///
    /// @param allowed gets the rest of the timeout
    public void run(Duration timeout, Consumer<Duration> allowed,
            Consumer<? super Outcome> refused) {
        ask(0, timeout, allowed, refused);
    }

    private void ask(int index, Duration timeout, Consumer<Duration> allowed,
            Consumer<? super Outcome> refused) {
        long beganNanos = System.nanoTime();
        store.write(questions.get(index), timeout, answer -> {
            var left = timeout.minusNanos(System.nanoTime() - beganNanos);
            var refusal = left.isPositive() ? refusalAfter(answer) : UNANSWERED;
            if (refusal != null)
                refused.accept(refusal);
            else if (index + 1 < questions.size())
                ask(index + 1, left, allowed, refused);
            else
                allowed.accept(left);
        });
    }

    private @Nullable Outcome refusalAfter(Outcome answer) {
        if (answer instanceof Outcome.Applied(Result.Leased lease, var _)) {
            return lease.keys().stream()
                    .allMatch(key -> login.access().allows(Permission.WRITE, key))
                            ? null
                            : FORBIDDEN;
        }
        // The write reports a missing lease itself, unless it is a repetition or does not use it.
        if (answer instanceof Outcome.Refused(Refusal.NoLease _)) return null;
        return answer instanceof Outcome.Unknown ? UNANSWERED : answer;
    }
}
