package org.bellwether.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MemoryStorageTest extends StorageContract {
    @Override
    protected Storage open() {
        return new MemoryStorage();
    }

    /// Many views may be opened while there are no writes.
    @Test
    void closedViewsAreNotKept() {
        try (var storage = new MemoryStorage()) {
            for (int i = 0; i < 100; i++)
                storage.view().close();
            try (var open = storage.view()) {
                assertEquals(1, storage.viewsKept());
                assertEquals(0, open.appliedIndex());
            }
        }
    }
}
