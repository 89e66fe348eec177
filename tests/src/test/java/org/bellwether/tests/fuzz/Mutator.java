package org.bellwether.tests.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/// Makes inputs by small random changes of valid ones. The seed determines all of them.
final class Mutator {
    private static final int INPUT_BYTES_MAX = 16 * 1024;
    private static final int REMEMBERED_MAX = 256;
    private static final byte[] NOTHING = {};
    /// Each is also used with its opposite sign, and plus or minus one.
    private static final long[] NUMBERS = {0, 1, 8, 64, 127, 255, 4096, 32_767, 65_535, 1 << 20,
            16 << 20, 64 << 20, 1 << 30, Integer.MAX_VALUE - 8, Integer.MAX_VALUE, 1L << 32,
            1L << 62, Long.MAX_VALUE - 64, Long.MAX_VALUE};
    private static final List<String> ODD_NUMBERS = List.of("", "00", "01", "+1", "-0", "0x10",
            "1e3", "1.5", "7fffffff", "ffffffffffffffff", "18446744073709551616");

    private final SplittableRandom random;
    private final List<byte[]> examples;
    private final List<String> words;
    private final List<byte[]> remembered = new ArrayList<>();

    Mutator(long seed, List<byte[]> examples, List<String> words) {
        this.random = new SplittableRandom(seed);
        this.examples = examples;
        this.words = words;
    }

    byte[] next() {
        var input = oneOf(remembered.isEmpty() || random.nextBoolean() ? examples : remembered)
                .clone();
        for (int left = random.nextBoolean() ? 1 : 2 + random.nextInt(4); left > 0; left--)
            input = mutate(input);
        return input.length > INPUT_BYTES_MAX ? Arrays.copyOf(input, INPUT_BYTES_MAX) : input;
    }

    /// Changes this input further in later ones, which then differ more from the examples.
    void remember(byte[] accepted) {
        if (remembered.size() < REMEMBERED_MAX) {
            remembered.add(accepted);
        } else {
            remembered.set(random.nextInt(REMEMBERED_MAX), accepted);
        }
    }

    private byte[] mutate(byte[] input) {
        if (input.length == 0) return part(oneOf(examples));
        int at = random.nextInt(input.length);
        int end = Math.min(input.length, at + 1 + random.nextInt(24));
        return switch (random.nextInt(12)) {
            case 0 -> set(input, at, input[at] ^ 1 << random.nextInt(8));
            case 1 -> set(input, at, random.nextInt(256));
            case 2 -> set(input, at, input[at] + random.nextInt(-8, 9));
            case 3 -> replace(input, at, end, NOTHING);
            case 4 -> replace(input, at, at, repeat(Arrays.copyOfRange(input, at, end)));
            case 5 -> replace(input, at, random.nextBoolean() ? at : end, part(oneOf(examples)));
            case 6 -> replace(input, at, input.length,
                    random.nextBoolean() ? NOTHING : part(oneOf(examples)));
            case 7, 8 -> words.isEmpty() ? withBinaryNumber(input, at) : withTextNumber(input, at);
            default -> words.isEmpty()
                    ? withBinaryNumber(input, at & -Integer.BYTES)
                    : replace(input, at, random.nextBoolean() ? at : end,
                            oneOf(words).getBytes(ISO_8859_1));
        };
    }

    /// Overwrites a field of 1, 2, 4 or 8 bytes, big-endian.
    private byte[] withBinaryNumber(byte[] input, int at) {
        int width = Math.min(1 << random.nextInt(4), input.length - at);
        long number = number();
        for (int i = 0; i < width; i++)
            input[at + i] = (byte) (number >> 8 * (width - 1 - i));
        return input;
    }

    /// Replaces the next digits.
    private byte[] withTextNumber(byte[] input, int from) {
        int at = from;
        while (at < input.length && !Character.isDigit(input[at]))
            at++;
        int end = at;
        while (end < input.length && Character.isDigit(input[end]))
            end++;
        var text = random.nextInt(4) == 0 ? oneOf(ODD_NUMBERS) : Long.toString(number());
        return replace(input, at, end, text.getBytes(ISO_8859_1));
    }

    private long number() {
        long number = NUMBERS[random.nextInt(NUMBERS.length)];
        return (random.nextInt(4) == 0 ? -number : number) + random.nextInt(-1, 2);
    }

    private byte[] part(byte[] of) {
        int from = random.nextInt(of.length + 1);
        return Arrays.copyOfRange(of, from, random.nextInt(from, of.length + 1));
    }

    /// Rarely repeats very often, which finds deep recursion.
    private byte[] repeat(byte[] part) {
        int times = 1 + random.nextInt(random.nextInt(50) == 0 ? 2_000 : 4);
        var all = new byte[part.length * times];
        for (int i = 0; i < times; i++)
            System.arraycopy(part, 0, all, i * part.length, part.length);
        return all;
    }

    private static byte[] set(byte[] input, int at, int value) {
        input[at] = (byte) value;
        return input;
    }

    private static byte[] replace(byte[] input, int from, int to, byte[] with) {
        var next = Arrays.copyOf(input, input.length - (to - from) + with.length);
        System.arraycopy(with, 0, next, from, with.length);
        System.arraycopy(input, to, next, from + with.length, input.length - to);
        return next;
    }

    private <T> T oneOf(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
