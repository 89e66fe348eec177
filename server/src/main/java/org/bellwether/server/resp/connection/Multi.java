package org.bellwether.server.resp.connection;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Revision;
import org.bellwether.api.Watch;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.server.security.CommandKind;

/// The commands that a connection has queued since `MULTI`, and the keys that it watches. Watching needs no state in the
/// store: the revision of each key is remembered here, and compared when the transaction is applied.
public final class Multi {
    private final Limits limits;
    private final int commandsMax;
    private final int bytesMax;
    private final int watchedBytesMax;
    private final Map<DatabaseKey, Revision> watched = new LinkedHashMap<>();
    private List<RespRequest> queued = new ArrayList<>();
    private int bytes;
    private long watchedBytes;
    private boolean open;
    private boolean failed;
    /// Number of `WATCH` commands that have started and not succeeded.
    private int unfinishedWatches;

    private record DatabaseKey(int database, Bytes key) {}

    Multi(Limits limits) {
        this.limits = limits;
        commandsMax = limits.batchCommandsMax();
        bytesMax = limits.respRequestBytesMax();
        watchedBytesMax = limits.batchBytesMax();
    }

    /// The reply to an `EXEC` that is refused: it ends the transaction, too.
    static Action.Answer aborted(String error) {
        return (session, _, out) -> {
            session.multi().end();
            out.error("EXECABORT Transaction discarded because of: "
                    + (error.startsWith("ERR ") ? error.substring(4) : error));
        };
    }

    public long heldBytes() {
        return bytes + watchedBytes + (long) RespRequest.OBJECT_BYTES * queued.size()
                + (long) RespRequest.KEY_BYTES * watched.size();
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

    List<RespRequest> queued() {
        return queued;
    }

    /// Makes `EXEC` fail, because a command of the transaction was refused.
    void markFailed() {
        failed = open;
    }

    /// Queues a request instead of running it.
    void queue(RespRequest request, ReplyWriter out) {
        try {
            requireQueueable(request);
            if (request.bytes() > limits.respArgumentBytesMax()) requireShort(request.arguments());
            if (queued.size() >= commandsMax || bytes + request.bytes() > bytesMax) {
                throw new CommandError("ERR a transaction is over the limit of " + commandsMax
                        + " commands, or of " + bytesMax + " bytes");
            }
        } catch (CommandError refused) {
            failed = true;
            throw refused;
        }
        queued.add(request);
        bytes += request.bytes();
        out.simpleString("QUEUED");
    }

    private static void requireQueueable(RespRequest request) {
        var command = request.requireCommand();
        var denial = request.denial();
        if (denial != null) throw new CommandError(denial.error());
        var kind = command.rights().kind();
        if (kind == CommandKind.FLUSHALL || kind == CommandKind.FLUSHDB)
            request.session().requireFlushAllowed();
        if (command.is(ServedCommand.Trait.NOT_IN_TRANSACTION)
                || request.action() instanceof Action.Exclusive(var _, var queued)
                        && queued == null)
            throw new CommandError("ERR Command not allowed inside a transaction");
    }

    /// The parser lets the long value of a `SET` pass, which a transaction cannot contain.
    private void requireShort(Arguments arguments) {
        for (var argument : arguments.allBytes()) {
            if (argument.length() > limits.respArgumentBytesMax())
                throw new CommandError("ERR " + limits.checkValue(argument.length()));
        }
    }

    /// Ends the transaction and stops watching.
    ///
    /// @return the queued requests
    /// @throws CommandError if a command was refused, or a `WATCH` has not succeeded
    public List<RespRequest> take() {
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

    /// @param modified the revision of the key's last write; if the key is watched already, the first revision counts
    public void watch(int database, Bytes key, Revision modified) {
        if (watched.putIfAbsent(new DatabaseKey(database, key), modified) == null)
            watchedBytes += key.length();
    }

    /// @throws CommandError if the store could not compare as many keys in one transaction
    public void requireRoomToWatch(List<Bytes> more) {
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

    public void unwatch() {
        watched.clear();
        watchedBytes = 0;
        unfinishedWatches = 0;
    }

    public List<WatchedKey> watches() {
        var watches = new ArrayList<WatchedKey>(watched.size());
        watched.forEach((key, modified) -> watches
                .add(new WatchedKey(key.database, new Watch(key.key, modified))));
        return watches;
    }
}
