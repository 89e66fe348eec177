package org.bellwether.node.membership;

import java.util.ArrayDeque;

/// Estimates how many bytes of entries a node is behind. The leader records how many bytes it has applied at
/// each index. Between two samples all entries count as equally large, as do those before the first sample.
final class ReplicationLag {
    private static final int SAMPLES_MAX = 2_048;

    private final ArrayDeque<Sample> samples = new ArrayDeque<>();

    /// @param bytes of all entries up to `index`, applied since the start of this process
    private record Sample(long index, long bytes) {}

    /// @param applied index of the last entry that this node has applied
    /// @param bytes   size of all entries applied since the start of this process
    void onHeartbeat(long applied, long bytes) {
        var last = samples.peekLast();
        if (last != null && last.index >= applied) return;
        if (samples.size() == SAMPLES_MAX) dropEverySecondSample();
        samples.addLast(new Sample(applied, bytes));
    }

    /// Halves the resolution, so that the samples cover twice the time. The first one stays.
    private void dropEverySecondSample() {
        var kept = new ArrayDeque<Sample>(SAMPLES_MAX);
        boolean keep = true;
        for (var sample : samples) {
            if (keep) kept.addLast(sample);
            keep = !keep;
        }
        samples.clear();
        samples.addAll(kept);
    }

    /// @param applied index of the last entry that the other node has applied
    /// @return -1 if this node has applied nothing yet
    long bytesBehind(long applied) {
        var last = samples.peekLast();
        var first = samples.peekFirst();
        if (last == null || first == null) return -1;
        if (applied >= last.index) return 0;
        if (applied < first.index) {
            long entries = last.index - first.index;
            long each = entries == 0 ? 0 : (last.bytes - first.bytes) / entries;
            return last.bytes - first.bytes + each * (first.index - applied);
        }
        var before = first;
        for (var after : samples) {
            if (after.index >= applied) {
                long entries = after.index - before.index;
                long share = entries == 0
                        ? 0
                        : (after.bytes - before.bytes) * (after.index - applied) / entries;
                return last.bytes - after.bytes + share;
            }
            before = after;
        }
        return 0;
    }
}
