package org.bellwether.http.remote;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;

/// Limits the Java clients that write through this node, because the cluster keeps rows for each
/// of them for some minutes. One user cannot take all places.
final class RecentClients {
    static final int OF_USER_MAX = 20_000;
    static final int ALL_MAX = 3 * OF_USER_MAX;
    static final Duration KEPT = Duration.ofMinutes(3);

    private record Client(String user, UUID id) {}

    /// The time of each client's last write, the oldest first.
    private final SequencedMap<Client, Long> lastNanos = new LinkedHashMap<>();
    private final Map<String, Integer> countOfUser = new HashMap<>();

    /// Notes a write, and returns false if its client is new and there is no place for it.
    boolean admit(String user, UUID id, long nowNanos) {
        forgetBefore(nowNanos - KEPT.toNanos());
        var client = new Client(user, id);
        if (!lastNanos.containsKey(client)) {
            if (lastNanos.size() >= ALL_MAX || countOfUser.getOrDefault(user, 0) >= OF_USER_MAX)
                return false;
            countOfUser.merge(user, 1, Integer::sum);
        }
        lastNanos.putLast(client, nowNanos);
        return true;
    }

    private void forgetBefore(long nanos) {
        while (!lastNanos.isEmpty() && lastNanos.firstEntry().getValue() - nanos < 0) {
            countOfUser.compute(lastNanos.pollFirstEntry().getKey().user,
                    (_, count) -> count == 1 ? null : count - 1);
        }
    }
}
