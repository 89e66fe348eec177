package org.bellwether.redis.collection;

import java.math.BigInteger;

/// A decimal number that parses to a given double, and nearly always the shortest one.
///
/// The algorithm is Grisu2 (Loitsch 2010, *Printing Floating-Point Numbers Quickly and Accurately with
/// Integers*), as in Redis. [Double#toString] is always shortest, so about one text in a thousand would
/// differ from that of Redis. A script that uses a number as a name would then miss its imported data.
///
/// @param digits   the number is digits × 10^exponent
record ShortDecimal(long digits, int exponent) {
    private static final int FRACTION_BITS = 52;
    private static final double LOG10_OF_2 = Math.log10(2);
    /// The powers of ten by which a number is scaled are 10^-348, 10^-340, and so on.
    private static final int FIRST_POWER = -348;
    private static final int POWER_STEP = 8;
    private static final Power[] POWERS = new Power[87];
    /// The bits behind the point of a scaled number.
    private static final int POINT_MIN = 32;
    private static final int POINT_MAX = 60;

    static {
        for (int i = 0; i < POWERS.length; i++)
            POWERS[i] = Power.ofTen(FIRST_POWER + POWER_STEP * i);
    }

    /// 10^decimal, rounded to an unsigned 64-bit significand × 2^binary.
    private record Power(int decimal, long significand, int binary) {
        static Power ofTen(int decimal) {
            var size = BigInteger.TEN.pow(Math.abs(decimal));
            int binary = decimal < 0
                    ? 1 - size.bitLength() - Long.SIZE
                    : size.bitLength() - Long.SIZE;
            var doubled = decimal < 0
                    ? BigInteger.TWO.shiftLeft(-binary).divide(size)
                    : size.shiftLeft(1 - binary);
            return new Power(decimal, doubled.add(BigInteger.ONE).shiftRight(1).longValue(),
                    binary);
        }

        /// Returns the power for a number of 64 bits × 2^exponent.
        static Power toScale(int exponent) {
            int estimate = (int) (-(exponent + POWERS.length) * LOG10_OF_2);
            int index = (estimate - FIRST_POWER) / POWER_STEP;
            while (POWERS[index].point(exponent) > POINT_MAX)
                index++;
            while (POWERS[index].point(exponent) < POINT_MIN)
                index--;
            return POWERS[index];
        }

        int point(int exponent) {
            return -(exponent + binary + Long.SIZE);
        }

        /// Returns the upper half of the product, rounded.
        long times(long unsigned) {
            return Math.unsignedMultiplyHigh(unsigned, significand)
                    + (unsigned * significand >>> 63);
        }
    }

    /// @param value finite and above 0
    static ShortDecimal of(double value) {
        int exponent = Math.max(Math.getExponent(value), Double.MIN_EXPONENT) - FRACTION_BITS;
        long significand = (long) Math.scalb(value, -exponent);
        int shift = Long.numberOfLeadingZeros(significand);
        long exact = significand << shift;
        // All numbers up to halfway to a neighbour parse to this double. Below a power of two, the
        // neighbour is closer.
        long toUpper = 1L << shift - 1;
        long toLower = significand == 1L << FRACTION_BITS ? toUpper / 2 : toUpper;
        var power = Power.toScale(exponent - shift);
        // Each product can be wrong by one, so the interval is made narrower by that.
        long upper = power.times(exact + toUpper) - 1;
        long lower = power.times(exact - toLower) + 1;
        var scaled = shortestBelow(upper, upper - lower, upper - power.times(exact),
                power.point(exponent - shift));
        return new ShortDecimal(scaled.digits, scaled.exponent - power.decimal);
    }

    /// Takes digits of `upper` until the rest is within `width`. All are unsigned fixed-point numbers.
    ///
    /// @param toExact how far the double lies below `upper`
    private static ShortDecimal shortestBelow(long upper, long width, long toExact, int point) {
        long one = 1L << point;
        long whole = upper >>> point;
        long fraction = upper & one - 1;
        int exponent = 9;
        for (long unit = 1_000_000_000; unit > 0; unit /= 10, exponent--) {
            long rest = (whole % unit << point) + fraction;
            if (unit <= whole && !isBelow(width, rest)) {
                return new ShortDecimal(
                        whole / unit - stepsDown(rest, unit << point, width, toExact),
                        exponent);
            }
        }
        long digits = whole;
        for (long scale = 10;; scale *= 10, exponent--) {
            digits = 10 * digits + (10 * fraction >>> point);
            fraction = 10 * fraction & one - 1;
            if (isBelow(fraction, width * scale)) {
                return new ShortDecimal(
                        digits - stepsDown(fraction, one, width * scale, toExact * scale),
                        exponent);
            }
        }
    }

    /// Returns by how many units the last digit must go down to come closest to the double.
    private static int stepsDown(long rest, long unit, long width, long toExact) {
        int steps = 0;
        for (long at = rest; isBelow(at, toExact) && !isBelow(width - at, unit); at += unit) {
            boolean passes = !isBelow(at + unit, toExact);
            if (passes && !isBelow(at + unit - toExact, toExact - at)) break;
            steps++;
        }
        return steps;
    }

    private static boolean isBelow(long one, long other) {
        return Long.compareUnsigned(one, other) < 0;
    }
}
