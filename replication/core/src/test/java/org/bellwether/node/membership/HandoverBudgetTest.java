package org.bellwether.node.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.node.config.ClusterConfig;
import org.junit.jupiter.api.Test;

class HandoverBudgetTest {
    private static final long SECOND = 1_000_000_000L;

    private final HandoverBudget budget = new HandoverBudget(ClusterConfig.DEFAULT);
    /// The clock overflows during each test.
    private long nowNanos = Long.MAX_VALUE - 2 * SECOND;

    /// Returns the seconds until the budget has allowed it.
    private int attempt() {
        int seconds = 0;
        for (; !budget.allows(nowNanos); seconds++)
            nowNanos += SECOND;
        budget.spend(nowNanos);
        return seconds;
    }

    private List<Integer> attempts(int count) {
        return Stream.generate(this::attempt).limit(count).toList();
    }

    @Test
    void waitGrowsToAlmostNineMinutes() {
        assertEquals(List.of(0, 5, 9, 17, 33, 65, 129, 257, 513, 513), attempts(10));
    }

    @Test
    void waitIsShortAgainAfterTenQuietMinutes() {
        assertEquals(List.of(0, 5, 9), attempts(3));
        nowNanos += (17 + 599) * SECOND;
        assertEquals(List.of(0, 33), attempts(2));
        nowNanos += (65 + 600) * SECOND;
        assertEquals(List.of(0, 5), attempts(2));
    }

    @Test
    void attemptDuringTheWaitDoesNotLengthenIt() {
        assertEquals(0, attempt());
        budget.spend(nowNanos + SECOND);
        assertEquals(List.of(5, 9), attempts(2));
    }
}
