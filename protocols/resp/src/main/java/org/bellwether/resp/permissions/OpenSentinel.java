package org.bellwether.resp.permissions;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.redis.toolkit.Arguments;

/// The requests that `--open-sentinel` allows without authentication: those with which a client
/// library sets up a connection to a Sentinel, asks it for addresses, and follows their changes.
public final class OpenSentinel {
    private static final Set<String> COMMANDS = Set.of("ping", "client|setname", "client|setinfo",
            "sentinel|get-master-addr-by-name", "sentinel|master", "sentinel|masters",
            "sentinel|replicas", "sentinel|slaves", "sentinel|sentinels", "unsubscribe",
            "punsubscribe");
    /// Libraries subscribe to several events at once, also to some that no node publishes. The set
    /// is closed, so that these clients cannot use up a port's memory or its limit for patterns.
    private static final Set<Bytes> SUBSCRIPTIONS = Stream
            .of("*", "switch-master", "slave", "sentinel", "sdown", "odown", "reboot",
                    "slave-reconf-done", "replica-reconf-done", "failover-end",
                    "failover-end-for-timeout", "elected-leader", "reset-master",
                    "fix-slave-config", "convert-to-slave", "role-change")
            .flatMap(event -> Stream.of("", "+", "-", "[-+]", "[+-]").map(sign -> sign + event))
            .map(Bytes::utf8).collect(Collectors.toUnmodifiableSet());

    private OpenSentinel() {}

    /// @param mode what `INFO` would report; some libraries check that it is `sentinel`
    public static boolean allows(String command, Arguments arguments, String mode) {
        return switch (command) {
            case "subscribe", "psubscribe" -> SUBSCRIPTIONS.containsAll(arguments.allBytes());
            case "info" -> mode.equals("sentinel");
            default -> COMMANDS.contains(command);
        };
    }
}
