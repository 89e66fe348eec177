package org.bellwether.client;

import java.net.URI;
import java.time.Duration;
import org.bellwether.api.Address;
import org.bellwether.api.ClusterId;
import org.bellwether.fields.NodeState;
import org.jspecify.annotations.Nullable;

/// The known state of the node at one address. The lock of [KnownNodes] guards it.
final class KnownNode {
    /// A probe without an answer makes a node late after this time, and four round trips.
    private static final long PATIENCE_NANOS = Duration.ofMillis(500).toNanos();
    private static final long STALE_MILLIS = 1_000;
    private static final long USUAL_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long SHORT_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();
    /// Wrong passwords slow down the logins from the same machine.
    private static final long REFUSED_INTERVAL_NANOS = Duration.ofSeconds(2).toNanos();
    /// For so long, a node that had no room for a read gets no others.
    private static final long FULL_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int DOUBLINGS_MAX = 5;
    /// The first round trips include a handshake, a login and cold code.
    private static final int QUICK_PROBES = 4;
    private static final long MILLI_NANOS = 1_000_000;

    /// From the best to the worst.
    enum Health {
        HEALTHY,
        /// It answers, but is stopping, lags, or has lost its leader.
        STALE,
        /// It has not answered a probe so far.
        LATE,
        /// Its last request has failed, or it is no member of the cluster.
        DOWN
    }

    final Address address;
    /// Whether the application has named it. It may be a proxy, so it stays when it is no member.
    final boolean isGiven;
    /// Spreads the clients among equal nodes.
    final int lot;
    @Nullable
    URI uri;
    /// Null if the last request has failed, or there was none.
    @Nullable
    NodeState state;
    @Nullable
    NodeFailure failure;
    /// When [#state] arrived.
    long heardNanos;
    /// Failed requests in a row, and in all.
    private int recentFailures;
    int failures;
    /// Whether the cluster no longer lists it. It gets no probes, so it must not keep any request.
    boolean isRemoved;
    private @Nullable Long fullAtNanos;
    private int probes;
    private long probedNanos;
    private boolean isProbing;
    private boolean wantsProbe = true;
    private long roundTripNanos = PATIENCE_NANOS;

    KnownNode(Address address, boolean isGiven, int lot) {
        this.address = address;
        this.isGiven = isGiven;
        this.lot = lot;
    }

    /// @param term the highest that a node of the cluster has reported
    Health health(@Nullable ClusterId cluster, long term, long nowNanos) {
        if (isRemoved || state == null || !state.cluster().equals(cluster)) return Health.DOWN;
        long silence = Math.min(nowNanos - probedNanos, nowNanos - heardNanos);
        if (isProbing && silence > PATIENCE_NANOS + 4 * roundTripNanos) return Health.LATE;
        boolean isDeposed = state.leads() && state.term() < term;
        return isDeposed || state.staleMillis() > STALE_MILLIS ? Health.STALE : Health.HEALTHY;
    }

    void onFull(long nowNanos) {
        fullAtNanos = nowNanos;
    }

    boolean isFull(long nowNanos) {
        return fullAtNanos != null && nowNanos - fullAtNanos < FULL_NANOS;
    }

    /// Returns 0 for a round trip below a millisecond, and one more for each doubling.
    int distance() {
        return Long.SIZE - Long.numberOfLeadingZeros(roundTripNanos / MILLI_NANOS);
    }

    void probeIfOlderThan(Duration age, long nowNanos) {
        wantsProbe |= !isProbing && !refusesLogin() && nowNanos - probedNanos >= age.toNanos();
    }

    boolean refusesLogin() {
        return failure != null && failure.kind == NodeFailure.Kind.LOGIN_REFUSED;
    }

    /// Begins a probe if one is due.
    boolean beginsProbe(long nowNanos) {
        if (isProbing || !wantsProbe && nowNanos - probedNanos < interval()) return false;
        wantsProbe = false;
        isProbing = true;
        probedNanos = nowNanos;
        return true;
    }

    private long interval() {
        if (failure == null)
            return probes < QUICK_PROBES ? SHORT_INTERVAL_NANOS : USUAL_INTERVAL_NANOS;
        return refusesLogin()
                ? REFUSED_INTERVAL_NANOS
                : SHORT_INTERVAL_NANOS << Math.min(recentFailures - 1, DOUBLINGS_MAX);
    }

    /// The round trip follows a shorter one at once, and a longer one slowly, because most delays
    /// come from load.
    void onProbed(URI answeredAt, NodeState now, long nowNanos) {
        uri = answeredAt;
        isProbing = false;
        probes++;
        roundTripNanos = Math.min(nowNanos - probedNanos, roundTripNanos + roundTripNanos / 64);
        onReply(now, nowNanos);
    }

    void onProbeFailed(NodeFailure why) {
        isProbing = false;
        onFailure(why);
    }

    void onReply(NodeState now, long nowNanos) {
        state = now;
        heardNanos = nowNanos;
        failure = null;
        recentFailures = 0;
    }

    void onFailure(NodeFailure why) {
        state = null;
        failure = why;
        recentFailures++;
        failures++;
    }

    /// Says why the node gets no calls.
    String problem() {
        if (failure != null) return String.valueOf(failure.getMessage());
        return address + (state == null ? " has not answered yet" : " belongs to another cluster");
    }
}
