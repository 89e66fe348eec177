package org.bellwether.api;

import java.util.List;

/// **Internal:** not for applications.
///
/// The keys that a request reads and writes. The permissions that it needs follow from this.
///
/// @param read    the keys whose values the response or another key may show
/// @param written the keys that it may change
/// @param reach   what it does with keys that it does not name
public record KeyUse(List<Bytes> read, List<Bytes> written, Reach reach) {
    /// A request that uses no key.
    public static final KeyUse NONE = new KeyUse(List.of(), List.of());

    /// The use of keys that a request does not name.
    public enum Reach {
        /// Nothing.
        NAMED_KEYS,
        /// It may read any key.
        READS_ANY,
        /// It may change any key.
        WRITES_ANY,
        /// It deletes all keys of a database, or of all databases.
        DELETES_ALL
    }

    /// Describes a request that uses only the keys that it names.
    public KeyUse(List<Bytes> read, List<Bytes> written) {
        this(read, written, Reach.NAMED_KEYS);
    }

    /// Describes a request that reads these keys, and changes none.
    public static KeyUse reading(List<Bytes> keys) {
        return new KeyUse(keys, List.of());
    }

    /// Describes a request that reads and changes these keys.
    public static KeyUse updating(List<Bytes> keys) {
        return new KeyUse(keys, keys);
    }

    /// Returns the same use of the named keys, with another reach.
    public KeyUse with(Reach other) {
        return new KeyUse(read, written, other);
    }
}
