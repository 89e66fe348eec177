package org.bellwether.node.writes;

import java.time.Duration;

/// Asks for a turn of the loop after a delay. At most one such request is pending.
final class DelayedTurn {
    private final WriteParts parts;
    private boolean isPending;

    DelayedTurn(WriteParts parts) {
        this.parts = parts;
    }

    boolean isPending() {
        return isPending;
    }

    void schedule(long delayNanos) {
        if (isPending) return;
        isPending = true;
        parts.loop().schedule(Duration.ofNanos(delayNanos), () -> {
            isPending = false;
            parts.context().scheduleTurn();
        });
    }
}
