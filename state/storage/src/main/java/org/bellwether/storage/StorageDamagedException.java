package org.bellwether.storage;

/// The stored data is corrupted, so the tables cannot be used any more, even with a repaired disk. Other read and
/// write errors leave the data on the disk intact.
public final class StorageDamagedException extends StorageException {
    private static final long serialVersionUID = 1L;

    public StorageDamagedException(String message, Throwable cause) {
        super(message, cause);
    }

    public StorageDamagedException(String message) {
        super(message);
    }
}
