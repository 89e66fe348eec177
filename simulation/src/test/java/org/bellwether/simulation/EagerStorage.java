package org.bellwether.simulation;

import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Storage;

/// Stores commits whether or not the log has synced their entries.
final class EagerStorage extends ForwardingStorage {
    EagerStorage(Storage real) {
        super(real);
    }

    @Override
    public void logSynced(long index) {}
}
