package org.bellwether.lua.value;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/// Converts numbers to text and back as the C library does on x86-64.
public final class LuaNumbers {
    /// The significant digits of `tostring`.
    public static final int PRECISION = 14;

    private static final int EXACT_DIGITS = 15;

    private LuaNumbers() {}

    /// Formats as `%.<precision>g`. Redis passes numbers to commands with a precision of 17.
    /// [LuaState#formatNumber] does the same and charges for it.
    public static String format(double number, int precision) {
        if (isShortInteger(number, precision)) {
            return Long.toString((long) number);
        }
        if (!Double.isFinite(number)) {
            // The sign of NaN differs between processors; 0/0 is negative on x86-64.
            return Double.isNaN(number) ? "-nan" : number > 0 ? "inf" : "-inf";
        }
        return (isNegative(number) ? "-" : "") + general(Math.abs(number), precision, false);
    }

    /// Returns the steps that it takes to find the decimal digits of a number.
    public static int formatSteps(double number) {
        return number == 0 ? 30 : 60 + Math.abs(Math.getExponent(number));
    }

    static boolean isShortInteger(double number, int precision) {
        long whole = (long) number;
        return precision >= PRECISION && (double) whole == number
                && Math.abs(number) < (precision >= 17 ? 1e17 : 1e14)
                && (whole != 0 || !isNegative(number));
    }

    /// Returns true below zero, for negative zero and for NaN.
    public static boolean isNegative(double number) {
        return Double.isNaN(number) || Double.doubleToRawLongBits(number) < 0;
    }

    /// Formats a finite number that is not negative as `%g`, or as `%#g` if it keeps zeros.
    public static String general(double number, int precision, boolean keepsZeros) {
        int count = Math.max(precision, 1);
        BigDecimal rounded = round(number, count);
        int exponent = exponent(rounded);
        String digits = digits(rounded, count);
        int end = count;
        while (!keepsZeros && end > 1 && digits.charAt(end - 1) == '0') {
            end--;
        }
        if (exponent < -4 || exponent >= count) {
            return withExponent(digits.substring(0, end), exponent, keepsZeros);
        }
        if (exponent < 0) {
            return "0." + "0".repeat(-exponent - 1) + digits.substring(0, end);
        }
        String whole = digits.substring(0, exponent + 1);
        return end > exponent + 1 || keepsZeros
                ? whole + "." + digits.substring(exponent + 1, end)
                : whole;
    }

    /// Formats a finite number that is not negative as `%e`, or as `%#e` if it keeps the point.
    public static String scientific(double number, int precision, boolean keepsPoint) {
        BigDecimal rounded = round(number, precision + 1);
        return withExponent(digits(rounded, precision + 1), exponent(rounded), keepsPoint);
    }

    /// Formats a finite number that is not negative as `%f`, or as `%#f` if it keeps the point.
    public static String fixed(double number, int precision, boolean keepsPoint) {
        String text = new BigDecimal(number).setScale(precision, RoundingMode.HALF_EVEN)
                .toPlainString();
        return precision == 0 && keepsPoint ? text + "." : text;
    }

    private static BigDecimal round(double number, int digits) {
        return new BigDecimal(number).round(new MathContext(digits, RoundingMode.HALF_EVEN));
    }

    private static int exponent(BigDecimal number) {
        return number.precision() - number.scale() - 1;
    }

    private static String digits(BigDecimal number, int count) {
        String digits = number.unscaledValue().toString();
        return digits + "0".repeat(count - digits.length());
    }

    private static String withExponent(String digits, int exponent, boolean keepsPoint) {
        return digits.charAt(0) + (digits.length() > 1 || keepsPoint ? "." : "")
                + digits.substring(1) + (exponent < 0 ? "e-" : "e+")
                + (Math.abs(exponent) < 10 ? "0" : "") + Math.abs(exponent);
    }

    /// Converts as a cast in C on x86-64: NaN and numbers out of range give the smallest `long`.
    public static long toLong(double number) {
        return number < 0x1p63 ? (long) number : Long.MIN_VALUE;
    }

    /// Converts as a cast to an unsigned 64-bit integer in C on x86-64.
    public static long toUnsignedLong(double number) {
        return number >= 0x1p63 ? toLong(number - 0x1p63) ^ Long.MIN_VALUE : toLong(number);
    }

    /// Converts as a cast in C on x86-64: NaN and numbers out of range give the smallest `int`.
    public static int toInt(double number) {
        return number < 0x1p31 ? (int) number : Integer.MIN_VALUE;
    }

    public static double fromUnsignedLong(long value) {
        // The lowest bit is kept, because it decides the rounding.
        return value >= 0 ? (double) value : 2 * (double) (value >>> 1 | value & 1);
    }

    /// Returns the number that the whole text stands for, with spaces around it, or null.
    public static @Nullable Double parse(byte[] text, LuaState state) {
        state.chargeSteps(2 + text.length / 4);
        int start = skipSpaces(text, 0);
        int end = endOfNumber(text, start);
        int rest = skipSpaces(text, end);
        if (end == start || rest < text.length && text[rest] != 0) {
            return null;
        }
        return valueOf(text, start, end, state);
    }

    public static boolean isSpace(int character) {
        return character == ' ' || character >= '\t' && character <= '\r';
    }

    private static int skipSpaces(byte[] text, int start) {
        int at = start;
        while (at < text.length && isSpace(text[at])) {
            at++;
        }
        return at;
    }

    /// Returns where the longest number that C's `strtod` accepts ends, or `start` without one.
    public static int endOfNumber(byte[] text, int start) {
        int at = skipSign(text, start);
        if (startsWith(text, at, "inf")) {
            return at + (startsWith(text, at, "infinity") ? 8 : 3);
        }
        if (startsWith(text, at, "nan")) {
            return at + 3;
        }
        if (startsWith(text, at, "0x")) {
            int end = endOfDigitsAndExponent(text, at + 2, 16);
            return end == at + 2 ? at + 1 : end;
        }
        int end = endOfDigitsAndExponent(text, at, 10);
        return end == at ? start : end;
    }

    private static int endOfDigitsAndExponent(byte[] text, int start, int radix) {
        int end = skipDigits(text, start, radix);
        if (end < text.length && text[end] == '.') {
            end = skipDigits(text, end + 1, radix);
            if (end == start + 1) {
                return start;
            }
        }
        if (end > start && startsWith(text, end, radix == 16 ? "p" : "e")) {
            int exponent = skipSign(text, end + 1);
            int exponentEnd = skipDigits(text, exponent, 10);
            return exponentEnd > exponent ? exponentEnd : end;
        }
        return end;
    }

    private static int skipSign(byte[] text, int at) {
        return at < text.length && (text[at] == '-' || text[at] == '+') ? at + 1 : at;
    }

    private static int skipDigits(byte[] text, int start, int radix) {
        int at = start;
        while (at < text.length && Character.digit(text[at] & 0xff, radix) >= 0) {
            at++;
        }
        return at;
    }

    /// Returns true if the text has the lowercase word at the position, in any case.
    public static boolean startsWith(byte[] text, int at, String word) {
        if (text.length - at < word.length()) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            int character = text[at + i];
            if ((character >= 'A' ? character | 0x20 : character) != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /// Returns the value of a number whose end [#endOfNumber] has found.
    public static double valueOf(byte[] text, int start, int end, LuaState state) {
        int digits = skipSign(text, start);
        double sign = text[start] == '-' ? -1 : 1;
        if (end - digits <= EXACT_DIGITS && skipDigits(text, digits, 10) == end) {
            long whole = 0;
            for (int i = digits; i < end; i++) {
                whole = whole * 10 + text[i] - '0';
            }
            return sign * (double) whole;
        }
        if (text[digits] > '9') {
            return startsWith(text, digits, "nan") ? Double.NaN : sign * Double.POSITIVE_INFINITY;
        }
        state.chargeSteps(30 + 3L * (end - start));
        state.chargeCopies(end - start);
        String number = new String(text, start, end - start, ISO_8859_1);
        boolean lacksExponent = end > digits + 1 && startsWith(text, digits, "0x")
                && number.indexOf('p') < 0 && number.indexOf('P') < 0;
        return Double.parseDouble(lacksExponent ? number + "p0" : number);
    }
}
