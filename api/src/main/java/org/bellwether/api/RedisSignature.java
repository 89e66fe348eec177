package org.bellwether.api;

import java.util.List;

/// **Internal:** not for applications.
///
/// The command of a [StoreCall], without its implementation. The library `bellwether-redis` defines
/// the commands, and its `RedisCommands.call` makes a call from a name. A node refuses a signature
/// that differs from its own definition.
///
/// The methods are pure. Their `arguments` are those of [StoreCall#arguments].
public interface RedisSignature {
    /// Returns the name in the log, such as `HSET` or `XGROUP_CREATE`.
    String name();

    /// Returns the name in Redis's error replies, such as `hset` or `xgroup|create`.
    String redisName();

    /// Returns the number of arguments, the command's name included; if negative, the minimum.
    int arity();

    /// Whether the command may change data.
    boolean writes();

    /// See [Command#onlyRemoves].
    boolean onlyRemoves();

    /// Whether an argument holds many values, so that only the size of the command limits it.
    boolean takesPayload();

    /// Returns how the command waits for data.
    WaitForm waitForm();

    /// Returns the keys among the arguments. If their number is invalid, the command fails before
    /// it uses a key.
    List<Bytes> keys(List<Bytes> arguments);

    /// Returns what the command does with keys.
    KeyUse keyUse(List<Bytes> arguments);
}
