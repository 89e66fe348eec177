package org.bellwether.redis.command;

import java.util.Locale;

/// The properties of a command, in the order in which Redis lists them.
public enum CommandFlag {
    /// Can change data; only the leader runs it.
    WRITE,
    /// Changes no data; a replica can run it.
    READONLY,
    /// Redis refuses it when memory is full.
    DENYOOM,
    /// For operators.
    ADMIN,
    /// About channels.
    PUBSUB,
    /// Scripts cannot call it.
    NOSCRIPT,
    /// Can wait for data.
    BLOCKING,
    /// Runs while data is loading.
    LOADING,
    /// A replica runs it without a leader.
    STALE,
    /// Not shown by `MONITOR`.
    SKIP_MONITOR,
    /// Not recorded as a slow command.
    SKIP_SLOWLOG,
    /// Takes constant or logarithmic time.
    FAST,
    /// Runs without authentication.
    NO_AUTH,
    /// Can be sent without keys.
    NO_MANDATORY_KEYS,
    /// Does not run while a replica loads data in the background.
    NO_ASYNC_LOADING,
    /// Transactions cannot contain it.
    NO_MULTI,
    /// The positions of its keys depend on its arguments.
    MOVABLEKEYS,
    /// Runs beside a script.
    ALLOW_BUSY;

    public final String word = name().toLowerCase(Locale.ROOT);
}
