package org.bellwether.cli.standin;

import java.util.List;
import java.util.regex.Pattern;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.jspecify.annotations.Nullable;

/// The options of Redis and Valkey that a node does not follow. It may ignore those that tune
/// Redis's own machinery, and those that leave a missing feature turned off.
final class ForeignOptions {
    private static final String USERS = "use requirepass, or create users with `bell user add`";
    private static final String NODES = "to run several nodes, set BELLWETHER_NODES";
    private static final String TCP = "clients must connect by TCP";

    private static final List<MissingFeature> MISSING = List.of(
            new MissingFeature("user", null, USERS),
            new MissingFeature("aclfile", "", USERS),
            new MissingFeature("loadmodule", null, "there are no modules"),
            new MissingFeature("sentinel", null, "every node answers as a Sentinel"),
            new MissingFeature("tls-port", "0",
                    "`port` also accepts TLS; set BELLWETHER_TLS_CERT and BELLWETHER_TLS_KEY"),
            new MissingFeature("replicaof", "no one", NODES),
            new MissingFeature("cluster-enabled", "no", NODES),
            new MissingFeature("unixsocket", "", TCP),
            new MissingFeature("rdma-port", "0", TCP),
            new MissingFeature("gopher-enabled", "no", "there is no Gopher"),
            new MissingFeature("import-mode", "no", "use `bell import`"),
            new MissingFeature("socket-mark-id", "0", "sockets are not marked"));

    private static final Pattern IGNORED_LISTS = Pattern.compile("""
            client-output-buffer-limit | oom-score-adj-values | shutdown-on-sig(int|term)
            | latency-tracking-info-percentiles | rdma-bind""", Pattern.COMMENTS);

    private static final Pattern IGNORED = Pattern.compile("""
            # Persistence
            (aof|auto-aof|rdb)-.+ | appendfsync | no-appendfsync-on-rewrite | rdbchecksum
            | rdbcompression | stop-writes-on-bgsave-error | sanitize-dump-payload | key-load-delay
            # Memory and encodings
            | (active|array|hash|hll|lazyfree|lfu|list|set|stream|vset|zset)-.+ | activedefrag
            | activerehashing | disable-thp | jemalloc-bg-thread | key-memory-histograms
            | maxmemory-(clients|eviction-tenacity) | oom-score-adj | tracking-table-max-keys
            # The process and its log
            | (commandlog|crash|io-threads|log|slowlog-entry|syslog)-.+ | .+[-_]cpulist | io-threads
            | always-show-logo | daemonize | (dynamic-)?hz | hide-user-data-from-log | logfile
            | loglevel | ignore-warnings | latency-tracking | locale-collate | pidfile | supervised
            | proc-title-template | shutdown-timeout | use-exit-on-panic | watchdog-period
            # Clients and scripts
            | busy-reply-threshold | client-query-buffer-limit | extended-redis-compatibility
            | lookahead | lua-(replicate-commands|time-limit) | max-new-.+ | maxclients | mptcp
            | prefetch-batch-max-size | proto-max-bulk-len | tcp-(backlog|keepalive)
            # Details of the missing features
            | (cluster|rdma|repl|replica|slot-migration|tls)-.+ | (master|primary)(auth|user)
            | acl-pubsub-default | availability-zone | bind-source-addr | min-replicas-max-lag
            | dual-channel-replication-enabled | propagation-error-behavior | unixsocket(group|perm)
            | enable-(debug-command|module-command|protected-configs)""", Pattern.COMMENTS);

    /// @param off the value that turns the feature off; null if there is none
    private record MissingFeature(String option, @Nullable String off, String advice) {}

    private ForeignOptions() {}

    /// Returns the name that an option has since Redis 5.
    static String currentName(Directive directive) {
        return directive.name().replace("slave", "replica");
    }

    /// Also checks the number of values, so that an ignored option cannot hide the next one.
    ///
    /// @throws Failure if the option is unknown or malformed
    static void requireKnown(Directive directive) {
        var name = currentName(directive);
        if (!name.matches("[a-z0-9_-]+")) throw unknown(directive);
        if (MISSING.stream().anyMatch(feature -> feature.option.equals(name))) return;
        if (IGNORED_LISTS.matcher(name).matches()) {
            if (directive.list().stream().anyMatch(word -> word.startsWith("--")))
                throw directive.refusal("another option is among its values");
        } else if (!IGNORED.matcher(name).matches()) {
            throw unknown(directive);
        } else if (directive.text().matches("(?s)(.*\\s)?--[\\w-]+\\s.*")) {
            throw directive.refusal("another option is within its value");
        }
    }

    /// @throws Failure if the option turns a missing feature on
    static void requireHarmless(Directive directive) {
        for (var feature : MISSING) {
            if (feature.option.equals(currentName(directive))
                    && !String.join(" ", directive.list()).equalsIgnoreCase(feature.off))
                throw directive
                        .refusal("Bellwether does not support this option; " + feature.advice);
        }
    }

    /// A word without a value may be a password on a wrapped line, or `requirepass=PASSWORD`.
    private static Failure unknown(Directive directive) {
        return directive.name().matches("[a-z-]+") && !directive.values().isEmpty()
                ? directive.refusal("unknown option; correct or remove it")
                : new Failure(Exit.USAGE,
                        directive.origin() + ": expected an option, an ASCII space and its value");
    }
}
