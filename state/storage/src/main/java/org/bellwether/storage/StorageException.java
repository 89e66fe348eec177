package org.bellwether.storage;

/// The tables cannot be read or written, or are not trustworthy. The node stops.
public class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StorageException(String message, Throwable cause) {
        super(message, cause);
    }

    public StorageException(String message) {
        super(message);
    }
}
