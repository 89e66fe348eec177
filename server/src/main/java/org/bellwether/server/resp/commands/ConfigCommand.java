package org.bellwether.server.resp.commands;

import org.bellwether.server.resp.scripts.NodeScripts;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.machine.number.Integers;
import org.bellwether.redis.glob.Glob;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.server.connections.KeepAlive;
import org.bellwether.server.resp.connection.ServedCommand;
import org.bellwether.server.resp.connection.ServerState;
import org.bellwether.server.resp.connection.Session;
import org.bellwether.server.resp.pubsub.KeyspaceEvents;
import org.bellwether.server.resp.rights.Permission;
import org.bellwether.server.resp.table.CommandRow;
import org.bellwether.server.resp.table.CommandRow.Group;

/// `CONFIG`. The parameters have the values with which Redis would behave like this node. Two of them can be set: the
/// timeout of idle clients, and the keyspace events.
final class ConfigCommand {
    private static final Group SERVER = new Group("server");
    private static final String TIMEOUT = "timeout";
    private static final String REPLICA = "replica-";
    private static final Set<String> SETTABLE = Set.of(TIMEOUT, KeyspaceEvents.PARAMETER);

    /// The defaults of Redis, by which `OBJECT ENCODING` answers.
    private static final Map<String, String> ENCODING_LIMITS = Map.of(
            "hash-max-listpack-entries", "512", "hash-max-listpack-value", "64",
            "zset-max-listpack-entries", "128", "zset-max-listpack-value", "64",
            "list-max-listpack-size", "-2", "list-compress-depth", "0",
            "set-max-intset-entries", "512", "stream-node-max-entries", "100",
            "stream-node-max-bytes", "4096", "hll-sparse-max-bytes", "3000");

    private final Duration scriptTime;

    private ConfigCommand(Duration scriptTime) {
        this.scriptTime = scriptTime;
    }

    static List<ServedCommand> rows(NodeScripts scripts) {
        var command = new ConfigCommand(scripts.timeMax());
        return List.of(SERVER.command("config", -2).subcommands(List.of(
                subcommand("get", -3).cost("O(N) where N is the number of parameters.")
                        .immediate(command::get)
                        .since("2.0.0", "Returns parameters."),
                subcommand("resetstat", 2).immediate(ConfigCommand::resetStat)
                        .since("2.0.0", "Resets the counters of `INFO`."),
                subcommand("set", -4)
                        .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                        .cost("O(N) where N is the number of parameters.")
                        .immediate(command::set)
                        .since("2.0.0", "Sets parameters.")))
                .since("2.0.0", "Commands about parameters."));
    }

    private static CommandRow subcommand(String name, int arity) {
        return SERVER.command("config|" + name, arity, ADMIN, NOSCRIPT, LOADING, STALE)
                .needs(Permission.ADMIN);
    }

    private Map<String, String> all(ServerState server) {
        var all = new TreeMap<>(ENCODING_LIMITS);
        all.put("appendfsync", "always");
        all.put("appendonly", "yes");
        all.put("busy-reply-threshold", Long.toString(scriptTime.toMillis()));
        all.put("cluster-enabled", server.config().cluster() ? "yes" : "no");
        all.put("databases", server.config().cluster() ? "1" : Integer.toString(Limits.DATABASES));
        all.put("lua-time-limit", Long.toString(scriptTime.toMillis()));
        all.put("maxclients", Integer.toString(server.clientPort().connectionsMax()));
        all.put("maxmemory", "0");
        all.put("maxmemory-policy", "noeviction");
        all.put(KeyspaceEvents.PARAMETER, server.keyspaceEvents().flags());
        all.put("port", Integer.toString(server.port()));
        all.put("proto-max-bulk-len",
                Integer.toString(Limits.STRING_BYTES_MAX));
        all.put("replica-priority", "100");
        all.put("replica-read-only", "no");
        all.put("replica-serve-stale-data",
                server.config().reads().equals(Consistency.LOCAL) ? "yes" : "no");
        all.put("requirepass", "");
        all.put("save", "");
        all.put("tcp-keepalive", Long.toString(KeepAlive.SILENCE.toSeconds()));
        all.put(TIMEOUT, Long.toString(server.idleTimeout().toSeconds()));
        // Clients from before Redis 5 and Redis 7 use these names, and CONFIG GET replies with both.
        for (var name : List.copyOf(all.keySet())) {
            if (name.startsWith(REPLICA))
                all.put("slave-" + name.substring(REPLICA.length()), all.get(name));
            if (name.contains("-listpack-"))
                all.put(name.replace("-listpack-", "-ziplist-"), all.get(name));
        }
        return all;
    }

    private void get(Session session, Arguments arguments, ReplyWriter out) {
        var patterns = new ArrayList<Glob>();
        for (int i = 2; i < arguments.count(); i++) {
            var pattern = Glob.compileIgnoringCase(arguments.raw(i));
            if (pattern != null) patterns.add(pattern);
        }
        var found = new ArrayList<Map.Entry<String, String>>();
        for (var parameter : all(session.server()).entrySet()) {
            if (matchesAny(patterns, parameter.getKey())) found.add(parameter);
        }
        out.map(found.size());
        for (var parameter : found) {
            out.bulkString(parameter.getKey());
            out.bulkString(parameter.getValue());
        }
    }

    private static boolean matchesAny(List<Glob> patterns, String name) {
        for (var pattern : patterns) {
            if (pattern.matches(name.getBytes(ISO_8859_1))) return true;
        }
        return false;
    }

    /// Sets all of the parameters, or none.
    private void set(Session session, Arguments arguments, ReplyWriter out) {
        if (arguments.count() % 2 != 0) throw CommandError.wrongNumber("config|set");
        var all = all(session.server());
        var idleTimeout = session.server().idleTimeout();
        var flags = session.server().keyspaceEvents().flags();
        requireSettable(arguments, all);
        for (int i = 2; i < arguments.count(); i += 2) {
            var name = arguments.text(i).toLowerCase(Locale.ROOT);
            if (name.equals(TIMEOUT)) {
                idleTimeout = idleTimeout(arguments.raw(i + 1));
            } else if (name.equals(KeyspaceEvents.PARAMETER)) {
                flags = flags(arguments.text(i + 1));
            }
        }
        session.server().setIdleTimeout(idleTimeout);
        session.server().keyspaceEvents().setFlags(flags);
        out.ok();
    }

    /// Other parameters may only be set to the value that they have.
    private static void requireSettable(Arguments arguments, Map<String, String> all) {
        var named = new HashSet<String>();
        for (int i = 2; i < arguments.count(); i += 2) {
            var given = arguments.text(i);
            var name = given.toLowerCase(Locale.ROOT);
            var now = all.get(name);
            if (now == null) {
                throw new CommandError("ERR Unknown option or number of arguments for CONFIG SET"
                        + " - '" + given + "'");
            }
            if (!SETTABLE.contains(name) && !arguments.text(i + 1).equals(now))
                throw new CommandError(failed(given, "can't set immutable config"));
            if (!named.add(name)) throw new CommandError(failed(given, "duplicate parameter"));
        }
    }

    private static Duration idleTimeout(byte[] given) {
        var seconds = Integers.parse(given);
        if (seconds == null) {
            throw new CommandError(
                    failed(TIMEOUT, "argument couldn't be parsed into an integer"));
        }
        if (seconds < 0 || seconds > Integer.MAX_VALUE) {
            throw new CommandError(failed(TIMEOUT,
                    "argument must be between 0 and " + Integer.MAX_VALUE + " inclusive"));
        }
        return Duration.ofSeconds(seconds);
    }

    private static String flags(String given) {
        try {
            return KeyspaceEvents.canonical(given);
        } catch (IllegalArgumentException unknown) {
            throw new CommandError(failed(KeyspaceEvents.PARAMETER,
                    "Invalid event class character. Use 'Ag$lszhxetdmnKE'."));
        }
    }

    private static String failed(String name, String why) {
        return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why;
    }

    private static void resetStat(Session session, Arguments arguments, ReplyWriter out) {
        session.server().counters().reset();
        out.ok();
    }
}
