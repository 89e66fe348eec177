package org.bellwether.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class HeapSizerTest {
    private static final HeapSizer.FreeShare QUIET = new HeapSizer.FreeShare(20, 60);

    @Test
    void heapGrowsWhileItIsCollectedOften_andShrinksAfterwards() {
        var sizer = new HeapSizer();
        assertEquals(QUIET, sizer.next(1, 32 << 20));
        assertEquals(new HeapSizer.FreeShare(88, 100), sizer.next(9, 32 << 20));
        var busy = new HeapSizer.FreeShare(60, 100);
        for (int i = 1; i < HeapSizer.CHECKS_UNTIL_QUIET; i++)
            assertEquals(busy, sizer.next(9, 1 << 30));
        assertEquals(QUIET, sizer.next(9, 1 << 30));
    }
}
