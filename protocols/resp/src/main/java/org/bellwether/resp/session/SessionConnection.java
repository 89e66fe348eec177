package org.bellwether.resp.session;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.bellwether.frontend.connections.ClientConnection;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.protocol.RespWriter;
import org.bellwether.resp.pubsub.PushConnection;
import org.jspecify.annotations.Nullable;

/// A connection as commands see it, also those of other clients. Used on the node's loop.
public interface SessionConnection extends PushConnection, ClientConnection {

    RespWriter out();

    ClientTotals totals();

    long idleSeconds();

    boolean isOpen();

    /// Whether a command waits for data, for replicas, or for the end of a pause.
    boolean isBlocked();

    /// Whether a request waits because the store is busy with earlier ones.
    boolean waitsForTurn(long nowNanos);

    /// Returns the cluster's time, at least as late as in the replies to this client.
    long clusterMillis();

    /// Returns a test of whether the store still has one of the writes that are running now.
    BooleanSupplier watchRunningWrites();

    /// Ends the blocking command, unless the leader is taking an element for it.
    ///
    /// @param error the reply; null for that of a timeout
    /// @return whether there is such a command
    boolean unblock(@Nullable String error);

    /// Closes the connection after the reply to the running command, and drops the requests behind
    /// it.
    void endAfterThis();

    /// Closes the connection at once. Requests that the store has continue without replies.
    void close();

    /// A client without a login has smaller limits.
    void setLimits(boolean isAuthenticated);

    /// Releases the memory that was reserved for a large transaction.
    void onTransactionEnded();

    /// Takes the time for which a script has run, also within a transaction.
    ///
    /// @param call the command that names the script
    void onScriptRan(Arguments call, Duration time);
}
