package org.bellwether.resp.listing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Read;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeySamplerTest {
    private static final int KEYS = 40_000;
    private static final int SAMPLE = 1_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private List<Bytes> keys = List.of();
    private int pages;
    private long bytes;
    private long rowBytes = 100;

    static List<Named<IntFunction<Bytes>>> names() {
        return List.of(texts("numbers", i -> "user:" + i),
                texts("a long prefix", i -> "p".repeat(300) + (1_000_000 + i)),
                texts("hashes", i -> Long.toHexString(mixed(i)) + ":session"),
                texts("one large family", i -> i < 90 ? (char) ('!' + i) + ":only" : "job:" + i),
                texts("unequal families",
                        i -> (i % 100 == 0 ? "a" : i % 10 == 0 ? "b" : "c:x:") + i),
                texts("tenants", i -> "t:" + (int) Math.sqrt(i / 16.0) + ":item:" + i),
                Named.of("bytes", i -> Bytes.wrap(
                        new byte[]{-1, (byte) (i % 2 - 1), (byte) (i >> 8), (byte) i})));
    }

    private static Named<IntFunction<Bytes>> texts(String name, IntFunction<String> text) {
        return Named.of(name, i -> Bytes.utf8(text.apply(i)));
    }

    private static long mixed(int number) {
        return new SplittableRandom(number).nextLong();
    }

    private void fill(int count, IntFunction<Bytes> name) {
        keys = IntStream.range(0, count).mapToObj(name).sorted().toList();
    }

    private List<Bytes> page(Read.Scan scan, LongPredicate goesOn) {
        pages++;
        int at = Collections.binarySearch(keys,
                scan.after() == null ? scan.prefix() : scan.after());
        int from = at < 0 ? -at - 1 : scan.after() == null ? at : at + 1;
        var page = new ArrayList<Bytes>();
        for (var key : keys.subList(from, Math.min(keys.size(), from + scan.count()))) {
            if (!key.startsWith(scan.prefix())) break;
            page.add(key);
            bytes += rowBytes;
            if (!goesOn.test(rowBytes)) break;
        }
        return page;
    }

    private List<Bytes> draw(String... prefixes) {
        pages = 0;
        bytes = 0;
        var drawn = new KeySampler(this::page, _ -> true, random)
                .draw(Arrays.stream(prefixes).map(Bytes::utf8).toList());
        assertTrue(pages <= KeySampler.PAGES_MAX, pages + " pages");
        assertTrue(bytes <= KeySampler.BYTES_MAX + 2 * rowBytes, bytes + " bytes");
        assertFalse(drawn.isEmpty());
        return drawn;
    }

    @ParameterizedTest
    @MethodSource("names")
    void eachTenthOfTheKeysGetsRoughlyATenthOfASample(IntFunction<Bytes> name) {
        fill(KEYS, name);
        var sample = new ArrayList<Bytes>();
        while (sample.size() < SAMPLE)
            sample.addAll(draw(""));
        var tenths = new int[10];
        for (var key : sample.subList(0, SAMPLE))
            tenths[10 * Collections.binarySearch(keys, key) / KEYS]++;
        assertTrue(Arrays.stream(tenths).allMatch(count -> count > 30 && count < 250),
                Arrays.toString(tenths));
        assertTrue(new HashSet<>(sample).size() > 0.9 * sample.size());
    }

    @Test
    void eachKeyOfThePrefixesCanBeDrawn_andNoOther() {
        fill(400, i -> Bytes
                .utf8("abcd".charAt(i % 4) + "x".repeat(i / 4 % 20) + "y".repeat(i / 80)));
        var drawn = new HashSet<Bytes>();
        for (int i = 0; i < 2_000; i++)
            drawn.addAll(draw("b", "d"));
        assertEquals(keys.stream().filter(key -> key.toUtf8().matches("[bd].*")).toList(),
                drawn.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"user:", ""})
    void keysWithLargeValuesAreSpreadToo(String prefix) {
        fill(KEYS, i -> Bytes.utf8(prefix + (10_000 + i)));
        rowBytes = 100_000;
        var sample = new HashSet<Bytes>();
        for (int i = 0; i < 200; i++)
            sample.addAll(draw(""));
        assertTrue(sample.size() > 150, sample.size() + " keys");
        assertEquals(10, sample.stream().map(key -> 10 * Collections.binarySearch(keys, key) / KEYS)
                .distinct().count());
    }

    @Test
    void aDeepTreeEndsAtTheLimitOfPages() {
        fill(3_000, i -> Bytes.utf8("a".repeat(i) + "b"));
        draw("");
    }
}
