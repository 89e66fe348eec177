package org.bellwether.redis.hash;

/// A field of a hash. The arrays must not be changed.
///
/// @param expiresMillis the date at which it expires, in milliseconds since 1970; or [#NEVER]
@SuppressWarnings("ArrayRecordComponent")
public record HashField(byte[] name, byte[] value, long expiresMillis) {
    /// Later than all dates.
    public static final long NEVER = Long.MAX_VALUE;

    /// Returns a field that does not expire.
    public static HashField of(byte[] name, byte[] value) {
        return new HashField(name, value, NEVER);
    }

    public boolean expires() {
        return expiresMillis != NEVER;
    }
}
