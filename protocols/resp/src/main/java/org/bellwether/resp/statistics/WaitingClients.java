package org.bellwether.resp.statistics;

/// The number of Redis clients that wait for their turn because the cluster is busy. It is the
/// median of the last three seconds, so a single burst does not count.
public final class WaitingClients {
    private final long[] samples = new long[3];
    private int next;

    /// Called every second.
    public void add(long clients) {
        samples[next] = clients;
        next = (next + 1) % samples.length;
    }

    public long count() {
        return Math.clamp(samples[0], Math.min(samples[1], samples[2]),
                Math.max(samples[1], samples[2]));
    }
}
