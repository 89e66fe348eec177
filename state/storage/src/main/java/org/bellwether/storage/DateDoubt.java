package org.bellwether.storage;

/// The reasons why the true date may be later than that of a [Stamp]. The cluster must not take the
/// difference for downtime at its next start. Always [#NONE] before cluster version 9.
///
/// It is stored in the bits above the date, so that it is atomic with every entry and snapshot.
///
/// @param isUnconfirmed whether the voters have not agreed on the date since the last downtime
/// @param setBackMillis how far the date was set back, less how far it was set forward since, or how
///                      far a voter was slightly ahead of it. It is
///                      rounded up to 14 significant bits of its seconds
public record DateDoubt(boolean isUnconfirmed, long setBackMillis) {

    public static final DateDoubt NONE = new DateDoubt(false, 0);

    private static final int DATE_BITS = 44;
    private static final int MANTISSA_BITS = 14;
    private static final int EXPONENT_BITS = 5;

    /// In the year 2527.
    public static final long DATE_MILLIS_MAX = (1L << DATE_BITS) - 1;
    /// Rounding adds at most one part in this many to a set-back, or a second.
    public static final long PRECISION = 1L << MANTISSA_BITS - 1;

    public DateDoubt {
        long seconds = Math.ceilDiv(Math.clamp(setBackMillis, 0, DATE_MILLIS_MAX), 1_000);
        long unit = 1L << exponentOf(seconds);
        setBackMillis = Math.ceilDiv(seconds, unit) * unit * 1_000;
    }

    private static int exponentOf(long seconds) {
        return Math.max(0, Long.SIZE - Long.numberOfLeadingZeros(seconds) - MANTISSA_BITS);
    }

    long bits() {
        long seconds = setBackMillis / 1_000;
        long exponent = exponentOf(seconds);
        return (isUnconfirmed ? Long.MIN_VALUE : 0)
                | (exponent << MANTISSA_BITS | seconds >> exponent) << DATE_BITS;
    }

    static DateDoubt in(long storedDate) {
        long bits = storedDate >>> DATE_BITS;
        if (bits == 0) return NONE;
        long mantissa = bits & (1 << MANTISSA_BITS) - 1;
        long exponent = bits >> MANTISSA_BITS & (1 << EXPONENT_BITS) - 1;
        return new DateDoubt(storedDate < 0, (mantissa << exponent) * 1_000);
    }
}
