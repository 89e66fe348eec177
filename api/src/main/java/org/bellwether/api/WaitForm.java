package org.bellwether.api;

/// **Internal:** not for applications.
///
/// The arguments of a command that can wait for data.
public enum WaitForm {
    /// The command never waits.
    NONE,
    /// Keys, then a timeout, as in `BLPOP`.
    POP,
    /// A source, a target, options, then a timeout, as in `BLMOVE`.
    MOVE,
    /// A timeout, the number of keys, the keys, a side and `COUNT`, as in `BLMPOP`.
    MULTI_POP,
    /// Those of `XREAD`.
    STREAM_READ,
    /// Those of `XREADGROUP`.
    GROUP_READ
}
