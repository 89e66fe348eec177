package org.bellwether.redis.geo;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.stream.IntStream;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The area of `BYPOLYGON`. As in Valkey, its edges are straight lines on a map of longitudes and
/// latitudes, and distances are in meters from its middle.
record Polygon(List<Coordinates> corners) {
    private static final int CORNERS_MIN = 3;

    /// @param index of the number of corners, which follow it
    static Polygon parse(Invocation call, int index) {
        long count = call.integer(index, "ERR invalid number of vertices");
        if (count < CORNERS_MIN || count > (call.count() - index - 1) / 2) {
            throw new CommandError(
                    "ERR GEOSEARCH BYPOLYGON must have at least " + CORNERS_MIN + " vertices");
        }
        return new Polygon(IntStream.range(0, (int) count)
                .mapToObj(i -> Coordinates.parse(call, index + 1 + 2 * i)).toList());
    }

    /// Returns the point on the sphere above the mean of the corners.
    Coordinates middle() {
        double x = 0;
        double y = 0;
        double z = 0;
        for (var corner : corners) {
            double longitude = Math.toRadians(corner.longitude());
            double latitude = Math.toRadians(corner.latitude());
            x += StrictMath.cos(latitude) * StrictMath.cos(longitude);
            y += StrictMath.cos(latitude) * StrictMath.sin(longitude);
            z += StrictMath.sin(latitude);
        }
        return new Coordinates(Math.toDegrees(StrictMath.atan2(y, x)),
                Math.clamp(Math.toDegrees(StrictMath.atan2(z, StrictMath.hypot(x, y))), -85, 85));
    }

    /// Returns a circle around the middle that contains the polygon.
    SearchArea circle() {
        var middle = middle();
        var longitudes = corners.stream().mapToDouble(Coordinates::longitude).summaryStatistics();
        var latitudes = corners.stream().mapToDouble(Coordinates::latitude).summaryStatistics();
        // A way along a parallel and then a meridian is never shorter than the direct one.
        double degrees = reach(longitudes, middle.longitude())
                + reach(latitudes, middle.latitude());
        double meters = Math.toRadians(degrees) * Coordinates.EARTH_RADIUS_METERS;
        return new SearchArea(false, meters, meters, 1);
    }

    private static double reach(DoubleSummaryStatistics degrees, double from) {
        return Math.max(Math.abs(degrees.getMax() - from), Math.abs(degrees.getMin() - from));
    }

    /// A point is inside if a ray from it to the east crosses an odd number of edges.
    boolean contains(Coordinates point) {
        boolean isInside = false;
        var from = corners.getLast();
        for (var to : corners) {
            double share = (point.latitude() - from.latitude()) / (to.latitude() - from.latitude());
            if (from.latitude() > point.latitude() != to.latitude() > point.latitude()
                    && point.longitude() < from.longitude()
                            + share * (to.longitude() - from.longitude()))
                isInside = !isInside;
            from = to;
        }
        return isInside;
    }
}
