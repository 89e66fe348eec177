package org.bellwether.resp.session;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Refusal;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.bellwether.api.Watch;
import org.bellwether.frontend.security.CommandKind;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.config.RespBounds;

/// The commands that a connection has queued since `MULTI`, and the keys that it watches. The store does not know
/// of a watch: its revisions are kept here, and the leader checks them before it executes the transaction.
public final class QueuedTransaction {
    /// `EXEC` plans so many commands in one turn of the loop.
    public static final int TURN_COMMANDS_MAX = 4_096;
    /// A transaction leaves this fraction of the memory for clients to the others.
    private static final int SPARED_SHARE = 8;

    private final RespPortState server;
    private final Runnable onEnded;
    /// The usual limits, which watched keys have.
    private final Limits limits;
    private final Map<DatabaseKey, WatchedKey> watched = new LinkedHashMap<>();
    private List<ParsedRequest> queued = new ArrayList<>();
    private int bytes;
    /// Number and size of the queued arguments, without the names of the commands.
    private long arguments;
    private long argumentBytes;
    private long watchedBytes;
    private boolean open;
    private boolean failed;
    /// Number of `WATCH` commands that have started and not succeeded.
    private int unfinishedWatches;

    private record DatabaseKey(int database, Bytes key) {}

    QueuedTransaction(RespPortState server, Runnable onEnded) {
        this.server = server;
        this.onEnded = onEnded;
        this.limits = server.store().limits();
    }

    /// The reply to an `EXEC` that is refused: it ends the transaction, too.
    public static Action.Answer aborted(String error) {
        return (session, _, out) -> {
            session.multi().end();
            out.error(abortedBy(error));
        };
    }

    /// Returns the error of an `EXEC` that has run nothing because of this error.
    public static String abortedBy(String error) {
        return "EXECABORT Transaction discarded because of: "
                + (error.startsWith("ERR ") ? error.substring(4) : error);
    }

    public long heldBytes() {
        return bytes + watchedBytes + (long) ParsedRequest.OVERHEAD_BYTES * queued.size()
                + (long) RespBounds.KEY_BYTES * watched.size();
    }

    public boolean isOpen() {
        return open;
    }

    /// -1 without `MULTI`, as in `CLIENT LIST`.
    public int queuedCount() {
        return open ? queued.size() : -1;
    }

    public void begin() {
        if (open) throw new CommandError("ERR MULTI calls can not be nested");
        open = true;
    }

    public List<ParsedRequest> queued() {
        return queued;
    }

    /// Makes `EXEC` fail, because a command of the transaction was refused.
    public void markFailed() {
        failed = open;
    }

    /// Frees the commands of a transaction whose connection has closed before `EXEC`.
    public void dropQueued() {
        markFailed();
        queued = new ArrayList<>();
    }

    /// Queues a request instead of running it.
    public void queue(ParsedRequest request, ReplyWriter out) {
        try {
            requireQueueable(request);
            arguments += request.arguments().count() - 1;
            argumentBytes += request.arguments().totalBytes() - request.arguments().raw(0).length;
            requireRoom(request);
        } catch (CommandError refused) {
            // A transaction counts as one refused write.
            var rejection = request.rejection();
            if (!failed && rejection != null) rejection.count(request.session());
            failed = true;
            throw refused;
        }
        queued.add(request);
        bytes += request.argumentBytes();
        out.simpleString("QUEUED");
    }

    private void requireRoom(ParsedRequest request) {
        var raised = server.store().writeLimits();
        long memoryBytes = server.memory().bytesMax();
        requireAtMost(queued.size() + 1, raised.batchCommandsMax(), "commands");
        requireAtMost(arguments, raised.argumentsMax(), "arguments");
        requireAtMost(argumentBytes, raised.requestBytesMax(), "bytes");
        requireAtMost(heldBytes() + request.argumentBytes(),
                memoryBytes - memoryBytes / SPARED_SHARE, "bytes of memory");
    }

    private void requireAtMost(long actual, long limit, String unit) {
        if (actual > limit)
            refuse(
                    new Refusal.OverLimit(Subject.TRANSACTION, actual, limit, unit).toString());
    }

    private void refuse(String excess) {
        if (!failed) server.clientPort().refusedWrites().add(excess);
        throw new CommandError("ERR " + excess);
    }

    /// Whether `EXEC` passes one write to the store at once, and changes nothing in the session.
    public boolean isPlainWrite() {
        if (queued.size() > TURN_COMMANDS_MAX || isLarge()) return false;
        for (var each : queued) {
            if (each.action() instanceof Action.Exclusive
                    || (each.action() instanceof Action.Immediate && !each.publishes()))
                return false;
        }
        return true;
    }

    /// Whether its commands may write or publish.
    public boolean writes() {
        for (var each : queued)
            if (each.writesOrPublishes()) return true;
        return false;
    }

    public boolean isLarge() {
        return heldBytes() > limits.respRequestBytesMax();
    }

    private void requireQueueable(ParsedRequest request) {
        var command = request.requireCommand();
        var denial = request.denial();
        if (denial != null) throw new CommandError(denial.error());
        var kind = command.permissions().kind();
        if (kind == CommandKind.FLUSHALL) request.session().requireFlushallAllowed();
        if (kind == CommandKind.FLUSHDB) request.session().requireFlushdbAllowed();
        if (request.scans()) return;
        if (command.is(ServedCommand.Trait.NOT_IN_TRANSACTION)
                || request.action() instanceof Action.Exclusive(var _, var queued)
                        && queued == null)
            throw new CommandError("ERR Command not allowed inside a transaction");
    }

    /// Ends the transaction and stops watching.
    ///
    /// @return the queued requests
    /// @throws CommandError if a command was refused, or a `WATCH` has not succeeded
    public List<ParsedRequest> take() {
        var taken = queued;
        boolean complete = !failed && unfinishedWatches == 0;
        end();
        if (!complete) {
            throw new CommandError("EXECABORT Transaction discarded because of previous errors.");
        }
        return taken;
    }

    public void end() {
        open = false;
        failed = false;
        queued = new ArrayList<>();
        bytes = 0;
        arguments = 0;
        argumentBytes = 0;
        onEnded.run();
        unwatch();
    }

    // Watched keys.

    /// Makes `EXEC` fail until [#endWatch] is called. Clients that do not wait for the reply to `WATCH` rely on this.
    public void beginWatch() {
        unfinishedWatches++;
    }

    public void endWatch() {
        unfinishedWatches--;
    }

    /// If the key is watched already, the first watch counts.
    public void watch(int database, Watch watch) {
        var key = new DatabaseKey(database, watch.key());
        if (watched.putIfAbsent(key, new WatchedKey(database, watch)) == null)
            watchedBytes += watch.key().length();
    }

    /// @throws CommandError if the store could not compare as many keys in one transaction
    public void requireRoomToWatch(List<Bytes> more) {
        int commandsMax = limits.batchCommandsMax();
        int watchedBytesMax = limits.batchBytesMax();
        if (watched.size() + more.size() > commandsMax)
            throw new CommandError("ERR more than " + commandsMax + " keys would be watched");
        long total = watchedBytes;
        for (var key : more)
            total += key.length();
        if (total > watchedBytesMax) {
            throw new CommandError("ERR keys of more than " + watchedBytesMax
                    + " bytes together would be watched");
        }
    }

    int watchedCount() {
        return watched.size();
    }

    public void unwatch() {
        watched.clear();
        watchedBytes = 0;
        unfinishedWatches = 0;
    }

    public List<WatchedKey> watches() {
        return List.copyOf(watched.values());
    }
}
