package org.bellwether.redis.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.SplittableRandom;
import org.bellwether.machine.tree.Work;
import org.junit.jupiter.api.Test;

class DoublesTest {
    private final Work work = new Work(Long.MAX_VALUE);

    /// The texts of Redis 7.4.7.
    @Test
    void printsLikeRedis() {
        for (var text : List.of("0", "-0", "inf", "-inf", "nan", "0.1", "-1.5", "0.00001", "1e-7",
                "1767225600.123", "1767225600.123456", "1.7672256001234567e+9", "1.23456789e-4",
                "1767225600000000000", "4611686018427387904", "4611686018427389000", "1e+19",
                "99999999999999990000000", "5e-324", "1.7976931348623157e+308"))
            assertEquals(text, Doubles.format(parse(text)));
    }

    @Test
    void eachTextParsesToItsNumber() {
        var random = new SplittableRandom(1);
        for (int exponent = -1074; exponent <= Double.MAX_EXPONENT; exponent++) {
            double power = Math.scalb(1.0, exponent);
            for (double value : List.of(Math.nextDown(power), power, Math.nextUp(power),
                    power * (1 + random.nextDouble())))
                assertEquals(value, parse(Doubles.format(value)));
        }
    }

    @Test
    void printsLikeC() {
        for (var text : List.of("0", "-0", "inf", "-inf", "0.10000000000000001", "-1.5", "1e+17",
                "99999999999999984", "0.0001", "1.0000000000000001e-05", "1700000000.1229999",
                "4503599627370495.5", "1.7976931348623157e+308", "4.9406564584124654e-324"))
            assertEquals(text, Doubles.formatAllDigits(parse(text), work));
    }

    @Test
    void printsTheNearest17Digits() {
        var random = new SplittableRandom(1);
        for (int exponent = -40; exponent < 60; exponent++) {
            double power = Double.parseDouble("1e" + exponent / 3);
            for (double edge : List.of(Math.scalb(1.0, exponent), power)) {
                assertDigits(Math.nextDown(edge));
                assertDigits(edge);
                assertDigits(Math.nextUp(edge));
            }
            for (int i = 0; i < 30; i++)
                assertDigits(Math.scalb(1 + random.nextDouble(), exponent));
        }
    }

    private void assertDigits(double value) {
        var nearest = new BigDecimal(value).round(new MathContext(17, RoundingMode.HALF_EVEN));
        assertEquals(nearest.stripTrailingZeros(),
                new BigDecimal(Doubles.formatAllDigits(value, work)).stripTrailingZeros());
    }

    @Test
    void parsesLikeC() {
        for (var text : List.of("8", "+8", "008", "8.", ".8e1", "80E-1", "0x8", "0X1P+3", "0x.8p4"))
            assertEquals(8, parse(text), text);
        assertEquals(Double.NEGATIVE_INFINITY, parse("-Infinity"));
        assertEquals(0, parse("0e99999999999999999999"));
    }

    @Test
    void aScoreIsOneNumberInRange() {
        for (var text : List.of("", "-", ".", " 1", "1 ", "1e", "1e+", "0x", "0x.p1", "1d", "1f",
                "--1", "nan", "infinit", "1\0", "1e400", "1e-400", "0x1p-2000"))
            assertEquals(Double.NaN, parse(text), text);
    }

    @Test
    void theLimitOfARangeMayBeEmptyOrOutOfRange() {
        assertEquals(0, parseLeniently("("));
        assertEquals(1, parseLeniently("( 1\0x"));
        assertEquals(Double.POSITIVE_INFINITY, parseLeniently("(1e400"));
        assertEquals(Double.NaN, parseLeniently("( "));
    }

    private double parse(String text) {
        return Doubles.parse(text.getBytes(ISO_8859_1), work);
    }

    private double parseLeniently(String text) {
        return Doubles.parseLeniently(text.getBytes(ISO_8859_1), 1, work);
    }
}
