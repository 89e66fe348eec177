package org.bellwether.frontend.security;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.bellwether.api.Bytes;

/// Slows down the guessing of passwords. Each address may fail some times, and then once per interval, and so may each user
/// name at an address. Other addresses are not affected.
final class FailedLogins {
    static final int FOR_NAME = 10;
    static final int FOR_ADDRESS = 60;
    private static final long NAME_INTERVAL_NANOS = Duration.ofSeconds(6).toNanos();
    private static final long ADDRESS_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
    /// The oldest failures are forgotten first.
    private static final int ENTRIES_MAX = 20_000;
    /// A provider gives one client this much of an IPv6 address.
    private static final int NETWORK_BYTES = 8;

    private final LongSupplier nanoTime;
    /// When the last failure is forgotten. Each failure adds an interval.
    private final Map<Source, Long> forgotten = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<Source, Long> eldest) {
            return size() > ENTRIES_MAX;
        }
    };

    /// @param name empty for all users
    private record Source(Bytes network, String name) {
        static Source of(InetAddress from, String name) {
            return new Source(networkOf(from), name);
        }
    }

    /// Returns the part of an address that identifies a client.
    static Bytes networkOf(InetAddress from) {
        byte[] bytes = from.getAddress();
        return Bytes
                .wrap(from instanceof Inet6Address ? Arrays.copyOf(bytes, NETWORK_BYTES) : bytes);
    }

    FailedLogins(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /// Whether another password may be tried for this user.
    boolean allowsName(InetAddress from, String name) {
        return allows(Source.of(from, name), (FOR_NAME - 1) * NAME_INTERVAL_NANOS);
    }

    /// Whether the address may cause another slow check.
    boolean allowsAddress(InetAddress from) {
        return allows(Source.of(from, ""), (FOR_ADDRESS - 1) * ADDRESS_INTERVAL_NANOS);
    }

    private boolean allows(Source source, long nanosMax) {
        var until = forgotten.get(source);
        return until == null || until - nanoTime.getAsLong() <= nanosMax;
    }

    void addForAddress(InetAddress from, int failures) {
        add(Source.of(from, ""), Math.min(failures, FOR_ADDRESS) * ADDRESS_INTERVAL_NANOS);
    }

    void addForName(InetAddress from, String name) {
        add(Source.of(from, name), NAME_INTERVAL_NANOS);
    }

    /// Takes back one [#addForName].
    void removeForName(InetAddress from, String name) {
        forgotten.computeIfPresent(Source.of(from, name),
                (_, until) -> until - nanoTime.getAsLong() <= NAME_INTERVAL_NANOS
                        ? null
                        : until - NAME_INTERVAL_NANOS);
    }

    private void add(Source source, long interval) {
        long now = nanoTime.getAsLong();
        var until = forgotten.get(source);
        forgotten.put(source, (until == null || until - now < 0 ? now : until) + interval);
    }
}
