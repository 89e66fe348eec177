package org.bellwether.frontend;

import java.util.SplittableRandom;
import org.bellwether.api.Bytes;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.MemoryStorage;

/// Tables on a disk that is sometimes slow. A random source decides for each read whether it is,
/// and whether the key is cached.
public final class SlowTables extends ForwardingStorage {
    private final SplittableRandom random;

    public SlowTables(long seed) {
        super(new MemoryStorage());
        this.random = new SplittableRandom(seed);
    }

    @Override
    public boolean isSlow() {
        return random.nextBoolean();
    }

    @Override
    public boolean isInMemory(Bytes key) {
        return random.nextBoolean();
    }
}
