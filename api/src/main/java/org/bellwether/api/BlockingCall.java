package org.bellwether.api;

import java.time.Duration;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// A [WaitingCall] of a command from the enum.
///
/// @deprecated see [RedisCommand]
@Deprecated
public record BlockingCall(int database, RedisCall call) {
    /// @throws IllegalArgumentException unless the call [may wait][#mayWait]
    public BlockingCall {
        var _ = new WaitingCall(database, call.storeCall());
    }

    /// See [WaitingCall#mayWait].
    public static boolean mayWait(RedisCall call) {
        return WaitingCall.mayWait(call.storeCall());
    }

    /// Returns the same call in the form that a node uses.
    public WaitingCall waitingCall() {
        return new WaitingCall(database, call.storeCall());
    }

    /// See [WaitingCall#moves].
    public boolean moves() {
        return waitingCall().moves();
    }

    /// See [WaitingCall#awaitedKeys].
    public List<Bytes> awaitedKeys() {
        return waitingCall().awaitedKeys();
    }

    /// See [WaitingCall#group].
    public @Nullable Bytes group() {
        return waitingCall().group();
    }

    /// See [WaitingCall#ids].
    public List<Bytes> ids() {
        return waitingCall().ids();
    }

    /// See [WaitingCall#withIds].
    public BlockingCall withIds(List<Bytes> ids) {
        return adapted(waitingCall().withIds(ids));
    }

    /// See [WaitingCall#timeout].
    public Duration timeout() {
        return waitingCall().timeout();
    }

    /// See [WaitingCall#count].
    public int count() {
        return waitingCall().count();
    }

    /// See [WaitingCall#withKeys].
    public BlockingCall withKeys(IntPredicate isKept) {
        return adapted(waitingCall().withKeys(isKept));
    }

    /// See [WaitingCall#heldBytes].
    public long heldBytes() {
        return waitingCall().heldBytes();
    }

    /// See [WaitingCall#check].
    public @Nullable Refusal check(Limits limits) {
        return waitingCall().check(limits);
    }

    /// See [WaitingCall#asCommand].
    public Command.Plain asCommand() {
        var command = new Command.Call(call);
        return database == 0 ? command : new Command.InDatabase(database, command);
    }

    /// See [WaitingCall#asRead].
    public Read.Plain asRead() {
        var read = new Read.Query(call, 0, 0);
        return database == 0 ? read : new Read.InDatabase(database, read);
    }

    private BlockingCall adapted(WaitingCall changed) {
        return new BlockingCall(database,
                new RedisCall(call.command(), changed.call().arguments(), call.isResp3()));
    }
}
