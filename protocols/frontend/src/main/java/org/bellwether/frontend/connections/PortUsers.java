package org.bellwether.frontend.connections;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/// Counts the requests and the connections of one port by user. Used on the event loop.
///
/// The empty name stands for the clients without a user, and for all users beyond a limit.
public final class PortUsers {
    static final int NAMED_MAX = 200;

    private final Collection<? extends ClientConnection> connections;
    private final Map<String, Counter> requests = new HashMap<>();
    private final Counter unnamed = new Counter();

    /// @param connections that are open now
    /// @param requests    since the start
    public record Figures(int connections, long requests) {}

    private static final class Counter {
        private long count;
    }

    /// @param connections a view of the open ones
    PortUsers(Collection<? extends ClientConnection> connections) {
        this.connections = connections;
    }

    public void addRequests(String user, int count) {
        counterOf(user).count += count;
    }

    private Counter counterOf(String user) {
        if (user.isEmpty()) return unnamed;
        return requests.size() < NAMED_MAX
                ? requests.computeIfAbsent(user, _ -> new Counter())
                : requests.getOrDefault(user, unnamed);
    }

    long connectionsOf(String user) {
        return connections.stream().filter(each -> each.user().equals(user)).count();
    }

    /// @param namesUsers false for one sum, under the empty name
    public Map<String, Figures> figures(boolean namesUsers) {
        if (!namesUsers) {
            return Map.of("", new Figures(connections.size(), unnamed.count
                    + requests.values().stream().mapToLong(each -> each.count).sum()));
        }
        var open = new HashMap<String, Integer>();
        for (var each : connections)
            open.merge(requests.containsKey(each.user()) ? each.user() : "", 1, Integer::sum);
        var all = new TreeMap<String, Figures>();
        all.put("", new Figures(open.getOrDefault("", 0), unnamed.count));
        requests.forEach((user, counter) -> all.put(user,
                new Figures(open.getOrDefault(user, 0), counter.count)));
        return all;
    }
}
