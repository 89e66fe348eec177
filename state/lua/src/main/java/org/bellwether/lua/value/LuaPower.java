package org.bellwether.lua.value;

/// Computes C's `pow` with equal results on every processor. [StrictMath#pow] alone can be wrong
/// in the last bit, so that `10^-5` would differ from `1e-5`. Whole exponents are therefore
/// computed with twice the precision (Dekker, "A floating-point technique for extending the
/// available precision").
public final class LuaPower {
    /// The largest binary exponent of a result whose low part stays far from underflow.
    private static final int MAGNITUDE_MAX = 900;

    /// The sum of the two is the product so far.
    private double high = 1;
    private double low;

    private LuaPower() {}

    public static double of(double base, double exponent) {
        if (base == 1 || base == -1 && Double.isInfinite(exponent)) {
            return 1;
        }
        double magnitude = Math.abs(exponent) * (Math.abs(Math.getExponent(base)) + 1);
        if (exponent != Math.rint(exponent) || magnitude > MAGNITUDE_MAX) {
            return StrictMath.pow(base, exponent);
        }
        var product = new LuaPower();
        int count = (int) Math.abs(exponent);
        for (int bit = Integer.highestOneBit(count); bit > 0; bit >>= 1) {
            product.multiply(product.high, product.low);
            if ((count & bit) != 0) {
                product.multiply(base, 0);
            }
        }
        return exponent < 0 ? product.reciprocal() : product.high;
    }

    private void multiply(double factorHigh, double factorLow) {
        double rounded = high * factorHigh;
        double error = Math.fma(high, factorHigh, -rounded) + (high * factorLow + low * factorHigh);
        high = rounded + error;
        low = error - (high - rounded);
    }

    private double reciprocal() {
        double estimate = 1 / high;
        return estimate + estimate * (Math.fma(-estimate, high, 1) - estimate * low);
    }
}
