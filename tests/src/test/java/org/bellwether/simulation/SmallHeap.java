package org.bellwether.simulation;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.simulation.world.World;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.ForwardingStorage;
import org.bellwether.storage.Storage;

/// Tables in memory for a small heap. They are full at half of the heap; a node that adds data after that runs out of memory.
final class SmallHeap extends ForwardingStorage {
    private static final long ROOM_BYTES = 150_000;
    private static final long HEAP_BYTES = 2 * ROOM_BYTES;

    private final World world;
    private long bytes;

    SmallHeap(Storage real, World world) {
        super(real);
        this.world = world;
        try (var all = real.view()) {
            all.scan(Bytes.EMPTY, (_, value) -> {
                bytes += value.value().length();
                return true;
            });
        }
    }

    @Override
    public boolean hasRoom() {
        return bytes < ROOM_BYTES;
    }

    @Override
    public void commit(List<Change> changes, CommitMetadata mark) {
        super.commit(changes, mark);
        for (var change : changes) {
            if (change.before() != null)
                bytes -= change.before().value().length() + change.omittedBytes();
            if (change.value() != null) bytes += change.value().value().length();
        }
        if (bytes > HEAP_BYTES) world.violated("a node has run out of memory");
    }
}
