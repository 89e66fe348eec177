package org.bellwether.storage;

/// The disk of the tables is full. The stored data is intact and can be read. The request changed nothing and can be
/// retried.
public final class StorageFullException extends StorageCongestedException {
    private static final long serialVersionUID = 1L;

    public StorageFullException(String message, Throwable cause) {
        super(message, cause);
    }

    public StorageFullException(String message) {
        super(message);
    }
}
