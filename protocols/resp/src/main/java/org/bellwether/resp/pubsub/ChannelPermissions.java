package org.bellwether.resp.pubsub;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.CommandRule;
import org.bellwether.frontend.security.Permission;
import org.bellwether.redis.glob.Glob;
import org.jspecify.annotations.Nullable;

/// Decides which channels a user may use, and which messages it receives.
///
/// Every user may follow the events of Sentinel, because its client could not find a new leader otherwise. Client libraries
/// subscribe to many names for that, and Lettuce to `*`. These subscriptions are accepted, and each message is checked instead.
public final class ChannelPermissions {
    /// How the channels of keyspace events begin, by database.
    static final List<Bytes> KEYSPACE = perDatabase("__keyspace@");
    static final List<Bytes> KEYEVENT = perDatabase("__keyevent@");
    /// The channels on which a node publishes as a Sentinel.
    private static final Set<Bytes> SENTINEL_EVENTS = Set
            .copyOf(bytes("+switch-master", "+slave", "+sdown", "-sdown"));
    /// How the channels and patterns begin to which clients of Sentinel subscribe.
    private static final List<Bytes> SENTINEL_PREFIXES = bytes("+", "-", "[-+]", "[+-]",
            "switch-master", "failover-end", "fix-slave-config");
    private static final Bytes ALL = Bytes.utf8("*");

    private static final Set<String> OF_SUBSCRIBE = Set.of(CommandRule.ALL, "@pubsub", "@slow",
            "subscribe");
    private static final Set<String> OF_PSUBSCRIBE = Set.of(CommandRule.ALL, "@pubsub", "@slow",
            "psubscribe");

    private ChannelPermissions() {}

    private static List<Bytes> perDatabase(String start) {
        return IntStream.range(0, Limits.DATABASES)
                .mapToObj(database -> Bytes.utf8(start + database + "__:")).toList();
    }

    /// Returns the database with whose prefix the channel begins; -1 if there is none.
    private static int databaseOf(Bytes channel, List<Bytes> prefixes) {
        if (channel.length() == 0 || channel.array()[0] != '_') return -1;
        for (int database = 0; database < prefixes.size(); database++)
            if (channel.startsWith(prefixes.get(database))) return database;
        return -1;
    }

    /// Whether the channel has the events of a database that the user may not use.
    private static boolean isForeign(Access access, Bytes channel) {
        if (access.databases().isAll()) return false;
        int database = Math.max(databaseOf(channel, KEYSPACE), databaseOf(channel, KEYEVENT));
        return database >= 0 && !access.databases().contains(database);
    }

    private static List<Bytes> bytes(String... texts) {
        return Stream.of(texts).map(Bytes::utf8).toList();
    }

    /// Whether clients of Sentinel subscribe to this channel or pattern.
    public static boolean isForSentinel(Bytes name) {
        return name.equals(ALL) || SENTINEL_PREFIXES.stream().anyMatch(name::startsWith);
    }

    /// An event of Sentinel sends the clients of all users to another address, so only administrators may publish one.
    public static boolean mayPublish(Access access, Bytes channel) {
        return access.allows(Permission.CHANNEL, channel) && !isForeign(access, channel)
                && (access.isAdmin() || !SENTINEL_EVENTS.contains(channel));
    }

    public static boolean maySubscribe(Access access, Bytes channel) {
        return access.allows(Permission.CHANNEL, channel) || isForSentinel(channel);
    }

    public static boolean maySubscribeToPattern(Access access, Bytes pattern) {
        if (access.allows(Permission.CHANNEL, Bytes.EMPTY) || isForSentinel(pattern)
                || access.hasChannelPattern(pattern))
            return true;
        var glob = Glob.compile(pattern.array());
        return glob != null && access.allowsAll(Permission.CHANNEL, glob.prefix());
    }

    /// Whether the user may know that the channel exists. The name of a keyspace channel contains a key.
    public static boolean maySee(Access access, Bytes channel) {
        if (!access.allows(Permission.CHANNEL, channel)) return SENTINEL_EVENTS.contains(channel);
        int database = access.isAdmin() ? -1 : databaseOf(channel, KEYSPACE);
        if (database < 0) return !isForeign(access, channel);
        return access.in(database).allows(Permission.READ, Bytes.wrap(Arrays
                .copyOfRange(channel.array(), KEYSPACE.get(database).length(), channel.length())));
    }

    /// Whether the message is held back because the user has its subscription only for the sake of
    /// Sentinel: its rules do not allow the command.
    static boolean isBeyondSentinel(Access access, @Nullable Bytes pattern, Bytes channel) {
        return !access.commandRules().isEmpty() && !SENTINEL_EVENTS.contains(channel)
                && isForSentinel(pattern == null ? channel : pattern)
                && !access.hasRuleFor(pattern == null ? OF_SUBSCRIBE : OF_PSUBSCRIBE);
    }

    /// The message on a keyevent channel is a key.
    static boolean mayReceive(Access access, Bytes channel, Bytes message) {
        int database = databaseOf(channel, KEYEVENT);
        return maySee(access, channel)
                && (database < 0 || access.in(database).allows(Permission.READ, message));
    }
}
