package org.bellwether.machine.number;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The numbers of `INCRBYFLOAT`. They behave like C's `long double` on x86-64 with a mantissa of 64 bits. So sums
/// have the same digits as in Redis, for example 0.1 + 0.2 = 0.3, on every machine.
///
/// The value is a mantissa times a power of two, so that a sum needs only shifts, however far
/// apart the exponents are.
public final class LongDouble {
    private static final int MANTISSA_BITS = 64;
    /// Length of the longest text that Redis accepts as a number.
    private static final int TEXT_BYTES_MAX = 5 * 1024 - 1;
    private static final int DECIMAL_PLACES = 17;
    /// Twice the digits that a mantissa has.
    private static final int LEADING_DIGITS = 40;
    /// Numbers with a larger exponent are infinite, and those with a smaller one are zero.
    private static final int EXPONENT_MAX = 4932;
    private static final int EXPONENT_MIN = -4951;
    /// The finite numbers are below 2 to the power of this.
    private static final int MAGNITUDE_MAX = 16_384;
    private static final BigInteger FIVE = BigInteger.valueOf(5);
    private static final BigInteger PLACES_FACTOR = BigInteger.TEN.pow(DECIMAL_PLACES);
    /// Possessive quantifiers avoid backtracking.
    private static final Pattern NUMBER = Pattern
            .compile("([+-]?)(?=\\.?\\d)(\\d*+)\\.?+(\\d*+)(?:[eE]([+-]?\\d++))?");
    private static final Pattern INFINITY = Pattern.compile("[+-]?inf(inity)?",
            Pattern.CASE_INSENSITIVE);

    private static final LongDouble ZERO = new LongDouble(BigInteger.ZERO, 0);
    /// Infinity of either sign; no sum with it is a number.
    private static final LongDouble INFINITE = new LongDouble(BigInteger.ONE, MAGNITUDE_MAX);

    /// With the sign.
    private final BigInteger mantissa;
    private final int powerOfTwo;

    private LongDouble(BigInteger mantissa, int powerOfTwo) {
        this.mantissa = mantissa;
        this.powerOfTwo = powerOfTwo;
    }

    /// @return null if the text is `not a valid float`
    public static @Nullable LongDouble parse(byte[] bytes) {
        if (bytes.length > TEXT_BYTES_MAX) return null;
        var text = new String(bytes, ISO_8859_1);
        if (INFINITY.matcher(text).matches()) return INFINITE;
        var number = NUMBER.matcher(text);
        if (!number.matches()) return null;
        var digits = withoutLeadingZeros(number.group(2) + number.group(3));
        if (digits.isEmpty()) return ZERO;
        int power = -number.group(3).length();
        if (number.group(4) != null) {
            var announced = new BigInteger(number.group(4));
            // Larger than the digits in front of it could compensate.
            if (announced.bitLength() > 16) return null;
            power += announced.intValue();
        }
        int exponent = digits.length() - 1 + power;
        if (exponent > EXPONENT_MAX || exponent < EXPONENT_MIN) return null;
        return nearest(number.group(1), digits, power).ifFinite();
    }

    private static String withoutLeadingZeros(String digits) {
        int start = 0;
        while (start < digits.length() && digits.charAt(start) == '0')
            start++;
        return digits.substring(start);
    }

    /// A large sum is stored with thousands of digits. The first ones decide its value, unless it
    /// is almost a tie.
    private static LongDouble nearest(String sign, String digits, int powerOfTen) {
        int omitted = digits.length() - LEADING_DIGITS;
        if (omitted > 0) {
            var leading = new BigInteger(sign + digits.substring(0, LEADING_DIGITS));
            var inner = nearest(leading, powerOfTen + omitted);
            var outer = nearest(leading.add(BigInteger.valueOf(leading.signum())),
                    powerOfTen + omitted);
            if (inner.mantissa.equals(outer.mantissa)) return inner;
        }
        return nearest(new BigInteger(sign + digits), powerOfTen);
    }

    private static LongDouble nearest(BigInteger digits, int powerOfTen) {
        var fives = FIVE.pow(Math.abs(powerOfTen));
        if (powerOfTen >= 0) return round(digits.multiply(fives), powerOfTen);
        // The quotient gets bits to round away, and one more that tells of a remainder.
        int shift = Math.max(0, MANTISSA_BITS + 3 + fives.bitLength() - digits.bitLength());
        var division = digits.shiftLeft(shift).divideAndRemainder(fives);
        return round(division[0].shiftLeft(1).add(BigInteger.valueOf(division[1].signum())),
                powerOfTen - shift - 1);
    }

    public boolean isInfinite() {
        return this == INFINITE;
    }

    /// @return null if the sum `would produce NaN or Infinity`
    @Nullable
    public LongDouble plus(LongDouble other) {
        if (this == INFINITE || other == INFINITE) return null;
        int lower = Math.min(powerOfTwo, other.powerOfTwo);
        return round(mantissa.shiftLeft(powerOfTwo - lower)
                .add(other.mantissa.shiftLeft(other.powerOfTwo - lower)), lower).ifFinite();
    }

    /// Returns the same as C's `(long long) ceill(this * factor)` on x86-64: the smallest number if
    /// the product does not fit.
    public long timesRoundedUp(int factor) {
        var product = round(mantissa.multiply(BigInteger.valueOf(factor)), powerOfTwo);
        // A shift to the right rounds down.
        var whole = product.mantissa.negate().shiftLeft(product.powerOfTwo).negate();
        return whole.bitLength() < Long.SIZE ? whole.longValue() : Long.MIN_VALUE;
    }

    /// Returns the same text as C's `%.17Lf`, without trailing zeros.
    @Override
    public String toString() {
        if (powerOfTwo >= 0) return mantissa.shiftLeft(powerOfTwo).toString();
        var units = dropBits(mantissa.multiply(PLACES_FACTOR), -powerOfTwo);
        return new BigDecimal(units, DECIMAL_PLACES).stripTrailingZeros().toPlainString();
    }

    private @Nullable LongDouble ifFinite() {
        return mantissa.abs().bitLength() + powerOfTwo <= MAGNITUDE_MAX ? this : null;
    }

    /// Returns the nearest number with a mantissa of 64 bits.
    private static LongDouble round(BigInteger exact, int powerOfTwo) {
        if (exact.signum() == 0) return ZERO;
        int excess = Math.max(0, exact.abs().bitLength() - MANTISSA_BITS);
        return new LongDouble(dropBits(exact, excess), powerOfTwo + excess);
    }

    /// Divides by 2 to the power of `count`. A tie is rounded to even (IEEE 754 §4.3.1).
    private static BigInteger dropBits(BigInteger number, int count) {
        if (count == 0) return number;
        var lower = number.shiftRight(count);
        boolean isNearerAbove = number.testBit(count - 1)
                && (lower.testBit(0) || number.getLowestSetBit() < count - 1);
        return isNearerAbove ? lower.add(BigInteger.ONE) : lower;
    }
}
