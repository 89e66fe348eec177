package org.bellwether.frontend.security;

/// An operation that a user can be allowed. A [Rule] limits it to certain keys.
public enum Permission {
    /// Read keys.
    READ,
    /// Change and delete keys.
    WRITE,
    /// Publish to channels and subscribe to them. The prefix is that of the channel.
    CHANNEL,
    /// Read `/metrics`. Has no prefix.
    METRICS,
    /// Everything, with every key and channel: the cluster, its users, backups. Has no prefix.
    ADMIN;

    /// Whether the permission depends on the database.
    public boolean isAboutKeys() {
        return this == READ || this == WRITE;
    }

    /// Whether the permission is limited to names with a prefix.
    public boolean hasPrefix() {
        return this == READ || this == WRITE || this == CHANNEL;
    }
}
