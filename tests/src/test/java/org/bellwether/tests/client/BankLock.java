package org.bellwether.tests.client;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.bellwether.api.HeldLock;
import org.bellwether.tests.soak.SoakApplication;
import org.jspecify.annotations.Nullable;

/// Threads of both clients take turns with one lock. It must have one holder at a time, and each
/// fence must be greater than the one before. A holder may lose it, because the machine may stall.
final class BankLock implements SoakApplication {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final BankLoad load;
    private @Nullable HeldLock last;

    BankLock(BankLoad load) {
        this.load = load;
    }

    @Override
    public void start() {
        for (int client = 0; client < load.stores().size(); client++) {
            var store = load.stores().get(client);
            load.repeat("lock", client, 2, _ -> {
                try (var lock = store.lock("bank/lock", TTL)) {
                    onTaken(lock);
                    store.put("bank/fence", Long.toString(lock.fence()));
                }
            });
        }
    }

    private synchronized void onTaken(HeldLock lock) {
        if (!lock.isHeld()) return;
        if (last != null) {
            assertFalse(last.isHeld(), "the lock has two holders");
            assertTrue(lock.fence() > last.fence(), lock.fence() + " follows " + last.fence());
        }
        last = lock;
    }

    @Override
    public synchronized void finish() {
        assertNotNull(last, "the lock was never held");
    }
}
