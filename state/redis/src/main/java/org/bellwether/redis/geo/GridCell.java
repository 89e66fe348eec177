package org.bellwether.redis.geo;

import static org.bellwether.redis.geo.Coordinates.LATITUDE_MAX;
import static org.bellwether.redis.geo.Coordinates.LONGITUDE_MAX;

/// A cell of a grid of 2^level by 2^level cells over the map. Its geohash has the bits of the column and the row in turns.
/// The score of a place is the geohash of its cell in the finest grid, so the places of each cell are one range of scores.
///
/// @param column counted from the west
/// @param row    counted from the south
record GridCell(long column, long row, int level) {
    static final int FINEST_LEVEL = 26;

    private static final long ROW_BITS = 0x5555555555555555L;
    private static final long COLUMN_BITS = ~ROW_BITS;
    private static final String DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";
    private static final int DIGIT_BITS = 5;
    private static final double POLE_LATITUDE = 90;

    static GridCell around(Coordinates point, int level) {
        return new GridCell(index(point.longitude(), LONGITUDE_MAX, level),
                index(point.latitude(), LATITUDE_MAX, level), level);
    }

    private static long index(double degrees, double max, int level) {
        return (long) ((degrees + max) / (2 * max) * (double) (1L << level));
    }

    /// Returns the point that a score stands for. Any score does, as in Redis on x86-64, whose cast to an unsigned integer
    /// this repeats.
    static Coordinates decode(double score) {
        long hash;
        if (score < 0x1p63) {
            hash = (long) score;
        } else {
            hash = score < 0x1p64 ? (long) (score - 0x1p63) | Long.MIN_VALUE : 0;
        }
        var cell = new GridCell(Long.compress(hash, COLUMN_BITS), Long.compress(hash, ROW_BITS),
                FINEST_LEVEL);
        return new Coordinates(
                Math.clamp((cell.west() + cell.east()) / 2, -LONGITUDE_MAX, LONGITUDE_MAX),
                Math.clamp((cell.south() + cell.north()) / 2, -LATITUDE_MAX, LATITUDE_MAX));
    }

    /// Returns the standard geohash of 11 characters, whose grid reaches the poles. The last one is always 0.
    static String text(Coordinates point) {
        long hash = new GridCell(index(point.longitude(), LONGITUDE_MAX, FINEST_LEVEL),
                index(point.latitude(), POLE_LATITUDE, FINEST_LEVEL), FINEST_LEVEL).hash();
        var text = new StringBuilder();
        for (int shift = 2 * FINEST_LEVEL - DIGIT_BITS; shift >= 0; shift -= DIGIT_BITS)
            text.append(DIGITS.charAt((int) (hash >>> shift) & (DIGITS.length() - 1)));
        return text.append('0').toString();
    }

    private long hash() {
        return Long.expand(column, COLUMN_BITS) | Long.expand(row, ROW_BITS);
    }

    /// Returns the lowest score of a place in this cell.
    double firstScore() {
        return (double) (hash() << 2 * (FINEST_LEVEL - level));
    }

    /// Returns the lowest score after those of this cell.
    double endScore() {
        return (double) ((hash() + 1) << 2 * (FINEST_LEVEL - level));
    }

    /// Returns another cell of the grid, whose opposite edges are joined.
    GridCell moved(int east, int north) {
        long mask = (1L << level) - 1;
        return new GridCell(east == 0 ? column : (column + east) & mask,
                north == 0 ? row : (row + north) & mask, level);
    }

    double west() {
        return edge(column, LONGITUDE_MAX);
    }

    double east() {
        return edge(column + 1, LONGITUDE_MAX);
    }

    double south() {
        return edge(row, LATITUDE_MAX);
    }

    double north() {
        return edge(row + 1, LATITUDE_MAX);
    }

    /// The index has 32 bits in Redis, which matters for a negative score.
    private double edge(long index, double max) {
        return -max + (double) Integer.toUnsignedLong((int) index) / (double) (1L << level)
                * (2 * max);
    }
}
