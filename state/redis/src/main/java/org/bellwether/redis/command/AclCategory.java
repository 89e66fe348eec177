package org.bellwether.redis.command;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The categories by which Redis grants permissions, in its order.
public enum AclCategory {
    KEYSPACE, READ, WRITE, SET, SORTEDSET, LIST, HASH, STRING, BITMAP, HYPERLOGLOG, GEO, STREAM, PUBSUB, ADMIN, FAST, SLOW, BLOCKING, DANGEROUS, CONNECTION, TRANSACTION, SCRIPTING;

    /// The names of all categories of Redis, in its order. Those without a constant have no commands here.
    public static final List<String> OF_REDIS = List.of("keyspace", "read", "write", "set",
            "sortedset", "list", "hash", "string", "bitmap", "hyperloglog", "geo", "stream",
            "pubsub", "admin", "fast", "slow", "blocking", "dangerous", "connection", "transaction",
            "scripting");

    public final String word = "@" + name().toLowerCase(Locale.ROOT);

    /// The categories that follow from the flags of a command.
    static Set<AclCategory> impliedBy(Set<CommandFlag> flags) {
        var implied = EnumSet.noneOf(AclCategory.class);
        for (var flag : flags) {
            switch (flag) {
                case WRITE -> implied.add(WRITE);
                case READONLY -> implied.add(READ);
                case PUBSUB -> implied.add(PUBSUB);
                case FAST -> implied.add(FAST);
                case BLOCKING -> implied.add(BLOCKING);
                case ADMIN -> {
                    implied.add(ADMIN);
                    implied.add(DANGEROUS);
                }
                case DENYOOM, NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG, NO_AUTH, NO_ASYNC_LOADING,
                        ALLOW_BUSY, SKIP_MONITOR, NO_MANDATORY_KEYS, MOVABLEKEYS, NO_MULTI ->
                    {
                    }
            }
        }
        if (!flags.contains(CommandFlag.FAST)) implied.add(SLOW);
        return implied;
    }
}
