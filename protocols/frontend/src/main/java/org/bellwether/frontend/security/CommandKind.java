package org.bellwether.frontend.security;

/// The smallest sets of Redis commands that `ACL SETUSER` can allow or forbid. Commands of no kind, such as `PING` and
/// `MULTI`, are open to every user.
public enum CommandKind {
    /// The commands of `@read` that have no other kind: those on strings, and on keys of any type.
    READ,
    /// The commands of `@write` that have no other kind.
    WRITE,
    /// The commands of `@pubsub`.
    PUBSUB,
    /// The commands of `@scripting`, except those that need [Permission#ADMIN].
    SCRIPTING,
    /// The commands that need [Permission#ADMIN].
    ADMIN,
    /// The command `KEYS`.
    KEYS,
    /// The command `FLUSHALL`.
    FLUSHALL,
    /// The command `FLUSHDB`.
    FLUSHDB,
    /// The command `INFO`.
    INFO,
    /// The command `SORT`.
    SORT,
    /// The command `SORT_RO`.
    SORT_RO,
    /// The command `RESTORE`.
    RESTORE,
    /// The command `SWAPDB`.
    SWAPDB,
    /// The commands of `@hash` and `@read`.
    READ_HASH,
    /// The commands of `@hash` and `@write`.
    WRITE_HASH,
    /// The commands of `@list` and `@read`.
    READ_LIST,
    /// The commands of `@list` and `@write`.
    WRITE_LIST,
    /// The commands of `@set` and `@read`.
    READ_SET,
    /// The commands of `@set` and `@write`.
    WRITE_SET,
    /// The commands of `@sortedset` and `@read`.
    READ_SORTED_SET,
    /// The commands of `@sortedset` and `@write`.
    WRITE_SORTED_SET,
    /// The commands of `@stream` and `@read`.
    READ_STREAM,
    /// The commands of `@stream` and `@write`.
    WRITE_STREAM,
    /// The commands of `@geo` and `@read`.
    READ_GEO,
    /// The commands of `@geo` and `@write`.
    WRITE_GEO,
    /// The commands of `@bitmap` and `@read`.
    READ_BITMAP,
    /// The commands of `@bitmap` and `@write`.
    WRITE_BITMAP,
    /// The commands of `@hyperloglog` and `@read`.
    READ_HYPERLOGLOG,
    /// The commands of `@hyperloglog` and `@write`.
    WRITE_HYPERLOGLOG,
    /// No Redis command, but [Permission#METRICS].
    METRICS
}
