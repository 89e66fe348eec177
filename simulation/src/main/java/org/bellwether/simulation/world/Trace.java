package org.bellwether.simulation.world;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The events of a run, reduced to one number that compares two runs, and the last of them as text.
public final class Trace {
    private final Line[] ring;
    private final List<String> all;
    private final boolean keepAll;
    private long count;
    private long digest = 0x9e3779b97f4a7c15L;

    /// @param number the part of `detail` that counts for the digest; `detail` itself is only text
    private record Line(long time, int node, String what, @Nullable Object detail, long number) {
        @Override
        public String toString() {
            String where = node < 0 ? "  " : "n" + (node + 1);
            return "%12.6f %s %s%s".formatted(time / 1e9, where, what,
                    detail == null ? "" : " " + detail);
        }
    }

    public Trace(int ringLines, boolean keepAll) {
        this.ring = new Line[ringLines];
        this.keepAll = keepAll;
        this.all = new ArrayList<>();
    }

    void add(long time, int node, String what, @Nullable Object detail, long number) {
        var line = new Line(time, node, what, detail, number);
        ring[(int) (count++ % ring.length)] = line;
        mix(time);
        mix(node);
        mix(what.hashCode());
        mix(number);
        if (keepAll) all.add(line.toString());
    }

    private void mix(long value) {
        digest = (digest ^ value) * 0xbf58476d1ce4e5b9L;
        digest ^= digest >>> 31;
    }

    public long digest() {
        return digest;
    }

    /// The last lines, or all lines if they were kept.
    public List<String> lines() {
        if (keepAll) return List.copyOf(all);
        var last = new ArrayList<String>();
        for (long i = Math.max(0, count - ring.length); i < count; i++)
            last.add(ring[(int) (i % ring.length)].toString());
        return last;
    }
}
