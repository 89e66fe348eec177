package org.bellwether.resp.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.bellwether.api.Consistency;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.frontend.connections.KeepAlive;
import org.bellwether.redis.glob.Glob;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.config.SaveRule;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.scripts.NodeScripts;
import org.bellwether.resp.session.RespNode;
import org.bellwether.resp.session.RespPortState;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;

/// `CONFIG`. The parameters have the values with which Redis would behave like this node. Only the cluster's
/// [settings][Setting] can be changed.
final class ConfigCommand {
    private static final Group SERVER = new Group("server");
    private static final String REPLICA = "replica-";

    /// The settings that give permissions to other users.
    private static final Set<Setting> GUARDS = Set.of(Setting.ALLOW_APP_CONFIG,
            Setting.ALLOW_FLUSHDB, Setting.ALLOW_REDIS_CONF);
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
                subcommand("resetstat", 2).forAllNodes().immediate(ConfigCommand::resetStat)
                        .since("2.0.0", "Resets the counters of `INFO`."),
                subcommand("rewrite", 2).forAllNodes().immediate((_, _, out) -> out.ok())
                        .since("2.8.0", "Has no effect, because every change is saved."),
                subcommand("set", -4).forAllNodes()
                        .cost("O(N) where N is the number of parameters.")
                        .exclusive(command::set, command::setInTransaction)
                        .since("2.0.0", "Changes settings of the cluster.")))
                .since("2.0.0", "Commands about parameters."));
    }

    private static CommandRow subcommand(String name, int arity) {
        return SERVER.command("config|" + name, arity, ADMIN, NOSCRIPT, LOADING, STALE)
                .needs(AccessRequirement.ADMIN);
    }

    private Map<String, String> all(RespPortState server) {
        // Without its data, a node would show the defaults, and keep a new value to itself.
        if (server.node().store().node().appliedIndex() == 0)
            throw new CommandError("LOADING this node has not received the cluster's settings yet");
        var all = new TreeMap<>(ENCODING_LIMITS);
        all.put("appendfsync", "always");
        all.put("appendonly", "yes");
        all.put("busy-reply-threshold", Long.toString(scriptTime.toMillis()));
        all.put("cluster-enabled", server.config().cluster() ? "yes" : "no");
        all.put("databases", server.config().cluster() ? "1" : Integer.toString(Limits.DATABASES));
        var dump = server.config().conf().dump();
        if (dump != null) {
            all.put("dbfilename", asBytes(String.valueOf(dump.path().getFileName())));
            all.put("dir", asBytes(String.valueOf(dump.path().getParent())));
        }
        all.put("lua-time-limit", Long.toString(scriptTime.toMillis()));
        all.put("maxclients", Integer.toString(server.clientPort().connectionsMax()));
        for (var setting : Setting.values())
            all.put(setting.word(), asBytes(server.node().settings().get(setting)));
        all.put("latency-tracking", "yes");
        all.put("latency-tracking-info-percentiles", "50 99 99.9");
        all.put("port", Integer.toString(server.port()));
        all.put("proto-max-bulk-len",
                Integer.toString(Limits.STRING_BYTES_MAX));
        all.put("replica-priority", "100");
        all.put("replica-read-only", "no");
        all.put("replica-serve-stale-data",
                server.config().reads().equals(Consistency.LOCAL) ? "yes" : "no");
        all.put("requirepass", "");
        all.put("save", server.config().conf().saveRules().stream().map(SaveRule::toString)
                .collect(Collectors.joining(" ")));
        all.put("tcp-keepalive", Long.toString(KeepAlive.SILENCE.toSeconds()));
        // Clients from before Redis 5 and Redis 7 use these names, and CONFIG GET replies with both.
        for (var name : List.copyOf(all.keySet())) {
            if (name.startsWith(REPLICA))
                all.put("slave-" + name.substring(REPLICA.length()), all.get(name));
            if (name.contains("-listpack-"))
                all.put(name.replace("-listpack-", "-ziplist-"), all.get(name));
        }
        return all;
    }

    /// Returns one character for each byte of the text.
    private static String asBytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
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

    /// Replies when the change is in effect on this node.
    private void set(RespRequest request) {
        var node = request.session().server().node();
        var edit = editIn(request.session(), request.arguments());
        if (edit.values().isEmpty()) {
            request.answer(ReplyWriter::ok);
            return;
        }
        store(request.session(), edit, outcome -> {
            if (!(outcome instanceof Outcome.Applied(var _, var _))) {
                request.answerChange(outcome, ReplyWriter::ok);
                return;
            }
            node.dropLocal(edit, () -> request.answer(ReplyWriter::ok));
        });
    }

    /// A transaction cannot wait for a second write. So the change holds here at once, and on the other
    /// nodes a moment later.
    private void setInTransaction(Session session, Arguments arguments, ReplyWriter out) {
        var node = session.server().node();
        var edit = editIn(session, arguments);
        setLocally(node, edit);
        store(session, edit, _ -> node.dropLocal(edit, () -> {
        }));
        out.ok();
    }

    private static void store(Session session, SettingsEdit edit, Consumer<Outcome> done) {
        session.auth().store().configure(edit, RespRequest.TIMEOUT, RespRequest.patient(done));
    }

    private static void setLocally(RespNode node, SettingsEdit edit) {
        edit.values().forEach((setting, value) -> {
            if (setting.needsCommit() && !value.equals(node.settings().get(setting))) {
                throw new CommandError(failed(setting.word(),
                        "it cannot be changed inside a transaction"));
            }
        });
        node.setLocally(edit);
    }

    /// Parameters that are no settings may only be set to the value that they have.
    private SettingsEdit editIn(Session session, Arguments arguments) {
        if (arguments.count() % 2 != 0) throw CommandError.wrongNumber("config|set");
        var all = all(session.server());
        var named = new HashSet<String>();
        var texts = new LinkedHashMap<Setting, String>();
        for (int i = 2; i < arguments.count(); i += 2) {
            var given = arguments.text(i);
            var name = given.toLowerCase(Locale.ROOT);
            var setting = Setting.named(name);
            if (!all.containsKey(name)) {
                throw new CommandError("ERR Unknown option or number of arguments for CONFIG SET"
                        + " - '" + given + "'");
            }
            if (setting == null && !arguments.text(i + 1).equals(all.get(name)))
                throw new CommandError(failed(given, "can't set immutable config"));
            if (!named.add(name)) throw new CommandError(failed(given, "duplicate parameter"));
            if (setting == null) continue;
            if (GUARDS.contains(setting) && !session.access().isAdmin())
                throw new CommandError(failed(given, "only an administrator may change it"));
            texts.put(setting, arguments.bytes(i + 1).toUtf8());
        }
        texts.replaceAll(ConfigCommand::parse);
        return new SettingsEdit(texts);
    }

    private static String parse(Setting setting, String text) {
        try {
            return setting.parse(text);
        } catch (IllegalArgumentException invalid) {
            throw new CommandError(failed(setting.word(), String.valueOf(invalid.getMessage())));
        }
    }

    private static String failed(String name, String why) {
        return "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + why;
    }

    private static void resetStat(Session session, Arguments arguments, ReplyWriter out) {
        session.server().counters().reset();
        session.server().node().statistics().commands().reset();
        out.ok();
    }
}
