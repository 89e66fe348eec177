package org.bellwether.storage;

/// The storage refused a request without changing anything, because it is [congested][RowStorage#isCongested]. The caller
/// may retry later.
public sealed class StorageCongestedException extends StorageException
        permits StorageFullException, StorageBehindException {
    private static final long serialVersionUID = 1L;

    StorageCongestedException(String message, Throwable cause) {
        super(message, cause);
    }

    StorageCongestedException(String message) {
        super(message);
    }
}
