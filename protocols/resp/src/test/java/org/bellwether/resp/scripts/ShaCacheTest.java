package org.bellwether.resp.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.api.Bytes;
import org.junit.jupiter.api.Test;

class ShaCacheTest {
    @Test
    void dropsWhatWasUnusedForTheLongestTime() {
        var cache = new ShaCache<String>(2_500);
        cache.put(Bytes.utf8("a"), "first", 1_000);
        cache.put(Bytes.utf8("b"), "second", 1_000);
        assertEquals("first", cache.get(Bytes.utf8("a")));
        cache.put(Bytes.utf8("c"), "third", 1_000);
        assertNull(cache.get(Bytes.utf8("b")));
        assertEquals(2, cache.size());
        assertTrue(cache.bytes() <= 2_500);
    }
}
