package org.bellwether.server.resp.commands;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.time.Instant;
import java.util.List;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.server.resp.connection.CommandContext;
import org.bellwether.server.resp.connection.ServedCommand;
import org.bellwether.server.resp.connection.Session;
import org.bellwether.server.resp.rights.Permission;
import org.bellwether.server.resp.table.CommandRow;
import org.bellwether.server.resp.table.CommandRow.Group;

/// `TIME`, `LATENCY` and `SLOWLOG`. Slow commands and events are not recorded here; `bell status` shows what slows a node
/// down.
final class ServerCommands {
    private static final Group SERVER = new Group("server");
    private static final String NONDETERMINISTIC = "nondeterministic_output";
    private static final String ALL_NODES = "request_policy:all_nodes";
    private static final String ALL_SUCCEEDED = "response_policy:all_succeeded";
    private static final int NANOS_PER_MICRO = 1_000;

    private ServerCommands() {}

    static List<ServedCommand> rows() {
        return List.of(
                SERVER.command("latency", -2).subcommands(List.of(
                        latency("history", 3).tips(NONDETERMINISTIC, ALL_NODES,
                                "response_policy:special").immediate(ServerCommands::emptyArray)
                                .since("2.8.13", "Returns an empty list."),
                        latency("latest", 2).tips(NONDETERMINISTIC, ALL_NODES,
                                "response_policy:special").immediate(ServerCommands::emptyArray)
                                .since("2.8.13", "Returns an empty list."),
                        latency("reset", -2).tips(ALL_NODES, ALL_SUCCEEDED)
                                .immediate(ServerCommands::zero)
                                .since("2.8.13", "Has no effect.")))
                        .help("2.8.13")
                        .since("2.8.13", "Commands about slow events; none are recorded."),
                SERVER.command("slowlog", -2).subcommands(List.of(
                        slowlog("get", -2).tips(ALL_NODES, NONDETERMINISTIC)
                                .immediate(ServerCommands::emptyArray)
                                .since("2.2.12", "Returns an empty list."),
                        slowlog("len", 2)
                                .tips(ALL_NODES, "response_policy:agg_sum", NONDETERMINISTIC)
                                .immediate(ServerCommands::zero)
                                .since("2.2.12", "Returns 0."),
                        slowlog("reset", 2).tips(ALL_NODES, ALL_SUCCEEDED)
                                .immediate(ServerCommands::ok)
                                .since("2.2.12", "Has no effect.")))
                        .help("6.2.0")
                        .since("2.2.12", "Commands about slow commands; none are recorded."),
                SERVER.command("time", 1, LOADING, STALE, FAST).tips(NONDETERMINISTIC)
                        .needs(Permission.LOGIN).simple(ServerCommands::time)
                        .since("2.6.0", "Returns the time of this node."));
    }

    private static CommandRow latency(String name, int arity) {
        return SERVER.command("latency|" + name, arity, ADMIN, NOSCRIPT, LOADING, STALE)
                .needs(Permission.ADMIN);
    }

    private static CommandRow slowlog(String name, int arity) {
        return SERVER.command("slowlog|" + name, arity, ADMIN, LOADING, STALE)
                .needs(Permission.ADMIN);
    }

    private static void time(CommandContext context, Arguments arguments, ReplyWriter out) {
        var now = Instant.now();
        out.array(2);
        out.bulkString(now.getEpochSecond());
        out.bulkString(now.getNano() / NANOS_PER_MICRO);
    }

    private static void emptyArray(Session session, Arguments arguments, ReplyWriter out) {
        out.array(0);
    }

    private static void zero(Session session, Arguments arguments, ReplyWriter out) {
        out.integer(0);
    }

    private static void ok(Session session, Arguments arguments, ReplyWriter out) {
        out.ok();
    }
}
