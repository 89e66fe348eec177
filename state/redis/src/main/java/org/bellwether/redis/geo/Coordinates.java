package org.bellwether.redis.geo;

import java.math.BigDecimal;
import java.math.RoundingMode;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// A point on the earth, in degrees.
record Coordinates(double longitude, double latitude) {
    static final double LONGITUDE_MAX = 180;
    /// The edge of the Web Mercator projection.
    static final double LATITUDE_MAX = 85.05112878;
    /// The earth is a sphere, with the same radius as in Redis.
    static final double EARTH_RADIUS_METERS = 6372797.560856;
    static final double DEGREE_RADIANS = Math.PI / 180;

    private static final int PRINT_STEPS = 100;
    private static final int REPLY_PLACES = 17;
    private static final int ERROR_PLACES = 6;

    /// Parses two arguments.
    static Coordinates parse(Invocation call, int index) {
        double longitude = Doubles.argument(call, index, Doubles.INVALID);
        double latitude = Doubles.argument(call, index + 1, Doubles.INVALID);
        if (Math.abs(longitude) > LONGITUDE_MAX || Math.abs(latitude) > LATITUDE_MAX) {
            throw new CommandError(
                    "ERR invalid longitude,latitude pair " + forError(longitude) + ","
                            + forError(latitude));
        }
        return new Coordinates(longitude, latitude);
    }

    /// Returns the text of C's `%f`.
    private static String forError(double degrees) {
        double size = Math.abs(degrees);
        return (Double.compare(degrees, 0) < 0 ? "-" : "")
                + (Double.isInfinite(size) ? "inf" : rounded(size, ERROR_PLACES).toPlainString());
    }

    private static BigDecimal rounded(double value, int places) {
        return new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN);
    }

    void reply(Invocation call) {
        call.work().add(2 * PRINT_STEPS);
        call.reply().array(2);
        call.reply().fraction(forReply(longitude));
        call.reply().fraction(forReply(latitude));
    }

    private static String forReply(double degrees) {
        return rounded(degrees, REPLY_PLACES).stripTrailingZeros().toPlainString();
    }

    /// Returns the distance along a great circle, by the haversine formula.
    double metersTo(Coordinates other) {
        double east = StrictMath
                .sin((other.longitude * DEGREE_RADIANS - longitude * DEGREE_RADIANS) / 2);
        if (east == 0) return metersToLatitudeOf(other);
        double from = latitude * DEGREE_RADIANS;
        double to = other.latitude * DEGREE_RADIANS;
        double north = StrictMath.sin((to - from) / 2);
        double haversine = north * north + StrictMath.cos(from) * StrictMath.cos(to) * east * east;
        return 2 * EARTH_RADIUS_METERS * StrictMath.asin(StrictMath.sqrt(Math.min(1, haversine)));
    }

    double metersToLatitudeOf(Coordinates other) {
        return EARTH_RADIUS_METERS
                * Math.abs(other.latitude * DEGREE_RADIANS - latitude * DEGREE_RADIANS);
    }
}
