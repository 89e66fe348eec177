package org.bellwether.storage;

/// The storage refused a write, because it must first write earlier changes to the disk.
public final class StorageBehindException extends StorageCongestedException {
    private static final long serialVersionUID = 1L;

    public StorageBehindException(String message, Throwable cause) {
        super(message, cause);
    }

    public StorageBehindException(String message) {
        super(message);
    }
}
