package org.bellwether.redis.collection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.bellwether.machine.tree.Work;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// Numbers of type `double` as text. They are parsed like C's `strtod`, and printed as in Redis 7.4.
public final class Doubles {
    public static final String INVALID = "ERR value is not a valid float";

    private static final int DIGITS = 17;
    private static final long SMALLEST_17_DIGITS = 10_000_000_000_000_000L;
    private static final MathContext PRECISION = new MathContext(DIGITS, RoundingMode.HALF_EVEN);
    /// A double holds every integer of this many digits.
    private static final int EXACT_DIGITS = 15;
    private static final int FRACTION_BITS = 52;
    /// From here on, the power of five that yields 17 digits fits into a long.
    private static final double FAST_FRACTION_MIN = 1e-10;
    /// Redis prints whole numbers up to this size with all their digits.
    private static final double INTEGER_MAX = 0x1p62;
    private static final int FAST_STEPS = 5;
    private static final int PARSE_STEPS = 20;
    private static final int BIG_DECIMAL_STEPS = 200;

    private Doubles() {}

    /// Parses an argument as Redis parses a score.
    ///
    /// @param error the reply if it is no number
    public static double argument(Invocation call, int index, String error) {
        double value = parse(call.raw(index), call.work());
        if (Double.isNaN(value)) throw new CommandError(error);
        return value;
    }

    /// Parses a score. The whole text must be a number that neither overflows nor underflows to 0.
    ///
    /// @return NaN if it is not
    public static double parse(byte[] text, Work work) {
        return parse(text, 0, text.length, work).inRange();
    }

    /// Parses the text from an index on, as Redis parses the limit of a range. It ends at a zero byte,
    /// may begin with spaces, and is 0 if it is empty. A number that is too large is infinite.
    ///
    /// @return NaN if it is no number
    public static double parseLeniently(byte[] text, int from, Work work) {
        return lenient(text, from, work).value;
    }

    /// Parses a weight of `SORT`: like [#parseLeniently], but a number that overflows or is
    /// subnormal is none.
    public static double parseWeight(byte[] text, Work work) {
        double value = lenient(text, 0, work).inRange();
        return value != 0 && Math.abs(value) < Double.MIN_NORMAL ? Double.NaN : value;
    }

    private static Parsed lenient(byte[] text, int from, Work work) {
        work.addBytes(text.length);
        int end = from;
        while (end < text.length && text[end] != 0)
            end++;
        if (end == from) return new Parsed(0, false);
        int start = from;
        while (start < end && (text[start] == ' ' || (text[start] >= '\t' && text[start] <= '\r')))
            start++;
        return parse(text, start, end, work);
    }

    private record Parsed(double value, boolean isOutOfRange) {
        static final Parsed NO_NUMBER = new Parsed(Double.NaN, false);

        double inRange() {
            return isOutOfRange ? Double.NaN : value;
        }
    }

    private static Parsed parse(byte[] text, int from, int to, Work work) {
        work.add(1 + (to - from) / 4);
        if (from == to) return Parsed.NO_NUMBER;
        int start = afterSign(text, from, to);
        double sign = text[from] == '-' ? -1 : 1;
        if (start < to && to - start <= EXACT_DIGITS && afterDigits(text, start, to, 10) == to) {
            long sum = 0;
            for (int i = start; i < to; i++)
                sum = 10 * sum + text[i] - '0';
            return new Parsed(sign * (double) sum, false);
        }
        work.add(PARSE_STEPS + to - from);
        var unsigned = new String(text, start, to - start, ISO_8859_1);
        if (unsigned.equalsIgnoreCase("inf") || unsigned.equalsIgnoreCase("infinity"))
            return new Parsed(sign * Double.POSITIVE_INFINITY, false);
        boolean isHex = unsigned.startsWith("0x") || unsigned.startsWith("0X");
        int radix = isHex ? 16 : 10;
        int first = isHex ? start + 2 : start;
        int end = afterDigits(text, first, to, radix);
        boolean hasPoint = end < to && text[end] == '.';
        if (hasPoint) end = afterDigits(text, end + 1, to, radix);
        if (end - first == (hasPoint ? 1 : 0)) return Parsed.NO_NUMBER;
        if (end < to && !isExponent(text, end, to, isHex ? 'p' : 'e')) return Parsed.NO_NUMBER;
        double value = Double.parseDouble(isHex && end == to ? unsigned + "p0" : unsigned);
        return new Parsed(sign * value,
                Double.isInfinite(value) || (value == 0 && !isZero(text, first, end)));
    }

    private static int afterSign(byte[] text, int from, int to) {
        return from < to && (text[from] == '-' || text[from] == '+') ? from + 1 : from;
    }

    private static int afterDigits(byte[] text, int from, int to, int radix) {
        int at = from;
        while (at < to && text[at] > 0 && Character.digit(text[at], radix) >= 0)
            at++;
        return at;
    }

    private static boolean isExponent(byte[] text, int from, int to, char letter) {
        int digits = afterSign(text, from + 1, to);
        return (text[from] | ' ') == letter && digits < to
                && afterDigits(text, digits, to, 10) == to;
    }

    private static boolean isZero(byte[] text, int from, int to) {
        for (int i = from; i < to; i++) {
            if (text[i] != '0' && text[i] != '.') return false;
        }
        return true;
    }

    /// Returns the text of a score, or of a number from a script.
    public static String format(double value) {
        if (Double.isNaN(value)) return "nan";
        double size = Math.abs(value);
        String text;
        if (Double.isInfinite(size)) {
            text = "inf";
        } else if (size <= INTEGER_MAX && size == Math.rint(size)) {
            text = Long.toString((long) size);
        } else {
            text = layOut(ShortDecimal.of(size));
        }
        return Double.doubleToRawLongBits(value) < 0 ? "-" + text : text;
    }

    /// Like [#format(double)], for the reply of a command.
    public static String format(double value, Invocation call) {
        if (call.isReplayOfVersion4()) return formatAllDigits(value, call.work());
        call.work().add(FAST_STEPS);
        return format(value);
    }

    /// Redis uses an exponent for more than seven added zeros, and for more than six decimal places
    /// unless the first digit is near the point.
    private static String layOut(ShortDecimal number) {
        var digits = Long.toString(number.digits());
        int last = number.exponent();
        int first = last + digits.length() - 1;
        if (last >= 0 && last <= 7) return digits + "0".repeat(last);
        if (last < 0 && (last >= -6 || Math.abs(first) <= 3)) {
            return first < 0
                    ? "0." + "0".repeat(-first - 1) + digits
                    : digits.substring(0, first + 1) + "." + digits.substring(first + 1);
        }
        return digits.charAt(0) + (digits.length() > 1 ? "." + digits.substring(1) : "")
                + (first < 0 ? "e" : "e+") + first;
    }

    /// Returns the text of C's `%.17g`.
    ///
    /// @param value not NaN
    public static String formatAllDigits(double value, Work work) {
        work.add(FAST_STEPS);
        double size = Math.abs(value);
        String text;
        if (Double.isInfinite(size)) {
            text = "inf";
        } else if (size < 1e17 && size == Math.rint(size)) {
            text = Long.toString((long) size);
        } else if (size < 1e17 && size >= FAST_FRACTION_MIN) {
            text = formatFraction(size);
        } else {
            work.add(BIG_DECIMAL_STEPS);
            var rounded = new BigDecimal(size).round(PRECISION);
            text = layOut(rounded.unscaledValue().toString(), rounded.scale());
        }
        return Double.doubleToRawLongBits(value) < 0 ? "-" + text : text;
    }

    /// The number is mantissa / 2^bits, so its digits are mantissa × 5^places / 2^(bits - places). 128 bits hold that product.
    private static String formatFraction(double size) {
        long mantissa = (Double.doubleToRawLongBits(size) & ((1L << FRACTION_BITS) - 1))
                | (1L << FRACTION_BITS);
        int bits = FRACTION_BITS - Math.getExponent(size);
        // 1233 / 4096 is about the decimal logarithm of 2. One more place may be needed.
        int places = DIGITS - 1 - ((Math.getExponent(size) + 1) * 1233 >> 12);
        for (long power = Math.powExact(5L, places);; power *= 5, places++) {
            int shift = bits - places;
            long low = mantissa * power;
            if (shift == 0) return layOut(Long.toString(low), places);
            long digits = (Math.multiplyHigh(mantissa, power) << -shift) | (low >>> shift);
            if (digits < SMALLEST_17_DIGITS) continue;
            int toHalf = Long.compareUnsigned(low << -shift, Long.MIN_VALUE);
            boolean roundsUp = toHalf > 0 || (toHalf == 0 && (digits & 1) == 1);
            return layOut(Long.toString(roundsUp ? digits + 1 : digits), places);
        }
    }

    /// Writes digits / 10^places without trailing zeros.
    private static String layOut(String digits, int places) {
        int exponent = digits.length() - 1 - places;
        int end = digits.length();
        while (digits.charAt(end - 1) == '0')
            end--;
        var text = new StringBuilder(DIGITS + 8);
        boolean isScientific = exponent < -4 || exponent >= DIGITS;
        if (!isScientific && exponent < 0)
            return text.append("0.").repeat('0', -exponent - 1).append(digits, 0, end).toString();
        int point = isScientific ? 1 : exponent + 1;
        text.append(digits, 0, point);
        if (end > point) text.append('.').append(digits, point, end);
        if (isScientific) {
            text.append(exponent < 0 ? "e-" : "e+").append(Math.abs(exponent) < 10 ? "0" : "")
                    .append(Math.abs(exponent));
        }
        return text.toString();
    }
}
