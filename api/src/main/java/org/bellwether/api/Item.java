package org.bellwether.api;

/// One key with all that is known about it.
///
/// @param value has no bytes unless [#hasValue]
/// @param type  as Redis's `TYPE` names it: [#STRING], or that of a collection
/// @param bytes the length of a string; 0 for a collection
public record Item(Bytes key, Versioned value, Traits traits, String type, int bytes) {
    /// The type of a plain value.
    public static final String STRING = "string";

    /// Whether the key has a plain value, and no collection.
    public boolean isString() {
        return type.equals(STRING);
    }

    /// Whether [#value] has the bytes. It lacks them for a collection, for a value above
    /// [Limits#ITEM_BYTES_MAX], and if the request has asked only for keys.
    public boolean hasValue() {
        return isString() && value.value().length() == bytes;
    }

    /// Returns the key as text.
    ///
    /// @throws IllegalStateException if it is not UTF-8
    public String keyText() {
        return StrictUtf8.decodeKey(key);
    }

    /// Returns the value as text.
    ///
    /// @throws IllegalStateException if it is not UTF-8, or this item [lacks it][#hasValue]
    public String text() {
        if (hasValue()) return StrictUtf8.decodeValue(key, value.value());
        throw new IllegalStateException(isString()
                ? "the " + bytes + " bytes of '" + key + "' were left out; get the key to read them"
                : "the key '" + key + "' holds a " + type);
    }

    /// Returns the same without the bytes of its value.
    public Item withoutValue() {
        return new Item(key, new Versioned(Bytes.EMPTY, value.created(), value.modified(),
                value.version(), value.expires()), traits, type, bytes);
    }

    /// Estimates the bytes that this takes in a reply.
    public int size() {
        return Limits.ITEM_OVERHEAD_BYTES + key.length() + value.value().length()
                + traits.contentType().length();
    }
}
