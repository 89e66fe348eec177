package org.bellwether.redis.geo;

import static org.bellwether.redis.geo.Coordinates.DEGREE_RADIANS;
import static org.bellwether.redis.geo.Coordinates.EARTH_RADIUS_METERS;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.toolkit.CommandError;

/// The shape and the size of a circle or a box.
///
/// @param halfWidth  in the unit, like `halfHeight`; both are the radius of a circle
/// @param unitMeters the length of the unit
record SearchArea(boolean isBox, double halfWidth, double halfHeight, double unitMeters) {
    /// Half the width of the map in the Web Mercator projection.
    private static final double MAP_HALF_METERS = 20037726.37;
    /// Cells are narrower beyond each of these latitudes, so the grid is one level coarser.
    private static final List<Integer> POLAR_LATITUDES = List.of(66, 80);
    /// A cell and its neighbours, in the order in which Redis returns their places.
    private static final List<Direction> DIRECTIONS = List.of(new Direction(0, 0),
            new Direction(0, 1), new Direction(0, -1), new Direction(1, 0), new Direction(-1, 0),
            new Direction(1, 1), new Direction(-1, 1), new Direction(1, -1),
            new Direction(-1, -1));

    private record Direction(int east, int north) {}

    /// The edges of a rectangle around the area, in degrees.
    private record Edges(double west, double east, double south, double north) {
        boolean exceedNeighboursOf(GridCell cell) {
            return cell.moved(0, 1).north() < north || cell.moved(0, -1).south() > south
                    || cell.moved(1, 0).east() < east || cell.moved(-1, 0).west() > west;
        }

        boolean endInside(GridCell cell, Direction direction) {
            return (direction.north < 0 && cell.south() < south)
                    || (direction.north > 0 && cell.north() > north)
                    || (direction.east < 0 && cell.west() < west)
                    || (direction.east > 0 && cell.east() > east);
        }
    }

    /// Parses a radius and a unit.
    static SearchArea parseCircle(Invocation call, int index) {
        double radius = Doubles.argument(call, index, "ERR need numeric radius");
        if (radius < 0) throw new CommandError("ERR radius cannot be negative");
        return new SearchArea(false, radius, radius, parseUnit(call, index + 1));
    }

    /// Parses a width, a height and a unit.
    static SearchArea parseBox(Invocation call, int index) {
        double width = Doubles.argument(call, index, "ERR need numeric width");
        double height = Doubles.argument(call, index + 1, "ERR need numeric height");
        if (width < 0 || height < 0)
            throw new CommandError("ERR height or width cannot be negative");
        return new SearchArea(true, width / 2, height / 2, parseUnit(call, index + 2));
    }

    /// Returns the length of a unit in meters.
    static double parseUnit(Invocation call, int index) {
        if (call.is(index, "m")) return 1;
        if (call.is(index, "km")) return 1000;
        if (call.is(index, "ft")) return 0.3048;
        if (call.is(index, "mi")) return 1609.34;
        throw new CommandError("ERR unsupported unit provided. please use M, KM, FT, MI");
    }

    /// Returns the distance of a point from the center in meters, or NaN if it is outside.
    double metersIfInside(Coordinates center, Coordinates point) {
        if (!isBox) {
            double meters = center.metersTo(point);
            return meters > halfWidth * unitMeters ? Double.NaN : meters;
        }
        var sameLatitude = new Coordinates(center.longitude(), point.latitude());
        boolean isOutside = point.metersToLatitudeOf(center) > halfHeight * unitMeters
                || point.metersTo(sameLatitude) > halfWidth * unitMeters;
        return isOutside ? Double.NaN : center.metersTo(point);
    }

    /// Returns up to nine different cells that cover the area.
    List<GridCell> cells(Coordinates center) {
        var edges = edges(center);
        var middle = GridCell.around(center, level(center));
        if (middle.level() > 1 && edges.exceedNeighboursOf(middle))
            middle = GridCell.around(center, middle.level() - 1);
        var cells = new ArrayList<GridCell>();
        for (var direction : DIRECTIONS) {
            if (middle.level() > 1 && edges.endInside(middle, direction)) continue;
            var cell = middle.moved(direction.east, direction.north);
            if (!cells.contains(cell)) cells.add(cell);
        }
        return cells;
    }

    private Edges edges(Coordinates center) {
        double latitudes = unitMeters * halfHeight / EARTH_RADIUS_METERS / DEGREE_RADIANS;
        // The area spans the most longitudes at its edge that is nearer to the pole.
        double polarEdge = center.latitude() + (center.latitude() < 0 ? -latitudes : latitudes);
        double longitudes = unitMeters * halfWidth / EARTH_RADIUS_METERS
                / StrictMath.cos(polarEdge * DEGREE_RADIANS) / DEGREE_RADIANS;
        return new Edges(center.longitude() - longitudes, center.longitude() + longitudes,
                center.latitude() - latitudes, center.latitude() + latitudes);
    }

    /// Returns the level of a grid whose cells are about as large as the area.
    private int level(Coordinates center) {
        double meters = unitMeters * (isBox
                ? StrictMath.sqrt(halfWidth * halfWidth + halfHeight * halfHeight)
                : halfWidth);
        if (meters == 0) return GridCell.FINEST_LEVEL;
        int level = -1;
        for (; meters < MAP_HALF_METERS; meters *= 2)
            level++;
        for (int latitude : POLAR_LATITUDES) {
            if (Math.abs(center.latitude()) > latitude) level--;
        }
        return Math.clamp(level, 1, GridCell.FINEST_LEVEL);
    }
}
