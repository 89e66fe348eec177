package org.bellwether.redis.rdb;

/// Bytes that arrive in parts, as those of a file or a connection do.
@FunctionalInterface
public interface RdbSource {
    /// Fills a part of an array, with one byte at least.
    ///
    /// @return the number of bytes; -1 at the end
    int read(byte[] into, int at, int countMax);
}
