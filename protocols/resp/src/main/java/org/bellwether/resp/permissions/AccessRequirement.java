package org.bellwether.resp.permissions;

import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Access;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.pubsub.ChannelPermissions;
import org.jspecify.annotations.Nullable;

/// The permissions that a command needs before it starts. Its requests to the store are checked in
/// any case.
public enum AccessRequirement {
    /// Every client that has logged in may use the command. It tells nothing of keys.
    LOGIN,
    /// Only the requests to the store are checked.
    KEYS,
    /// The user must be allowed to write some keys, because the command stores something for all.
    ANY_WRITE,
    /// The first argument is a channel.
    CHANNEL,
    /// All arguments are channels.
    CHANNELS,
    /// All arguments are patterns of channels.
    PATTERNS,
    /// Only administrators may use the command.
    ADMIN;

    /// Returns the first channel or pattern that the user may not use; null if there is none.
    @Nullable
    public Bytes refusedChannel(Access access, Arguments arguments) {
        if (this == LOGIN || this == KEYS || this == ANY_WRITE || this == ADMIN) return null;
        if (this == CHANNEL)
            return ChannelPermissions.mayPublish(access, arguments.bytes(1))
                    ? null
                    : arguments.bytes(1);
        for (var name : arguments.allBytes()) {
            boolean isAllowed = this == PATTERNS
                    ? ChannelPermissions.maySubscribeToPattern(access, name)
                    : ChannelPermissions.maySubscribe(access, name);
            if (!isAllowed) return name;
        }
        return null;
    }

    /// Whether the request subscribes only to the events of Sentinel, which every user may.
    boolean subscribesToSentinel(Arguments arguments) {
        return (this == CHANNELS || this == PATTERNS)
                && arguments.allBytes().stream().allMatch(ChannelPermissions::isForSentinel);
    }
}
