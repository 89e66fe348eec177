package org.bellwether.redis.command;

/// The effects of a command on a key, in Redis's order of the flags.
public enum KeyFlag {
    /// Reads and writes the value or its expiry.
    RW("RW"),
    /// Reads the value.
    RO("RO"),
    /// Overwrites the value.
    OW("OW"),
    /// Deletes the key.
    RM("RM"),
    /// Returns the value or a part of it.
    ACCESS("access"),
    /// Computes a new value from the old one.
    UPDATE("update"),
    /// Adds data without reading the old value.
    INSERT("insert"),
    /// Deletes data.
    DELETE("delete"),
    /// The flags depend on the arguments.
    VARIABLE_FLAGS("variable_flags");

    public final String word;

    KeyFlag(String word) {
        this.word = word;
    }
}
