package org.bellwether.resp.protocol;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// The commands of Redis 7.4 that do not exist here, each with what to use instead.
public final class MissingCommands {
    private static final Map<String, String> ADVICE = adviceByName();

    private MissingCommands() {}

    private static Map<String, String> adviceByName() {
        var all = new TreeMap<String, String>();
        add(all, "every write is saved already; `bell backup` makes a backup",
                "bgrewriteaof save cluster|saveconfig");
        add(all, "stop the node with SIGTERM, or remove it with `bell leave`", "shutdown");
        add(all, "`bell import` and `bell export` move data; DUMP and RESTORE copy a key",
                "migrate restore-asking");
        add(all, "a replica is a node that joins with `bell serve --join`",
                "cluster|meet cluster|replicate");
        add(all, "remove a node with `bell remove`", "cluster|forget cluster|reset");
        add(all, "one shard has all slots; CLUSTER SHARDS shows it",
                "cluster|addslots cluster|addslotsrange cluster|delslots cluster|delslotsrange"
                        + " cluster|flushslots cluster|setslot cluster|bumpepoch"
                        + " cluster|set-config-epoch");
        add(all, "there are no modules; use scripts or functions",
                "module|load module|loadex module|unload");
        add(all, "`bell status`, `bell top` and INFO show the state of a node",
                "debug lolwut latency|doctor latency|graph memory|doctor memory|malloc-stats"
                        + " memory|purge cluster|count-failure-reports");
        add(all, "PFCOUNT and GET show a HyperLogLog", "pfdebug pfselftest");
        add(all, "use CLUSTER REPLICAS", "cluster|slaves");
        return Collections.unmodifiableMap(all);
    }

    private static void add(Map<String, String> all, String advice, String names) {
        for (var name : names.split(" ", -1))
            all.put(name, advice);
    }

    public static Set<String> names() {
        return ADVICE.keySet();
    }

    /// @param name in lower case; `command|subcommand` for a subcommand
    public static @Nullable String adviceFor(String name) {
        return ADVICE.get(name);
    }

    /// Returns the error for an unknown command, with the advice at its end if there is one. Clients
    /// look for the beginning.
    public static String withAdvice(String error, Arguments arguments) {
        var name = arguments.text(0).toLowerCase(Locale.ROOT);
        var advice = adviceFor(name);
        if (advice == null && arguments.count() > 1)
            advice = adviceFor(name + "|" + arguments.text(1).toLowerCase(Locale.ROOT));
        return advice == null
                ? error
                : error.stripTrailing() + " (not in Bellwether: " + advice + ")";
    }
}
