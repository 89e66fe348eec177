package org.bellwether.bench.run;

/// The Java client of one system, which all threads share. Each call waits for its reply, and throws
/// an unchecked exception if that is an error. A write returns the key's new version.
interface MeasuredClient extends AutoCloseable {
    /// Writes a key for the first time.
    default long create(String key, byte[] value) {
        return put(key, value);
    }

    long put(String key, byte[] value);

    /// Fails unless the key has this version.
    long compareAndSet(String key, long version, byte[] value);

    /// Reads an existing key, and sees all writes that have completed.
    byte[] get(String key);

    @Override
    void close();
}
