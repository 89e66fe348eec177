package org.bellwether.resp.commands;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.statistics.ClientStatistics;
import org.bellwether.resp.statistics.LatencySpikes;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;

/// `SLOWLOG` and `LATENCY`, for the clients of this node.
final class SlowCommands {
    private static final Group SERVER = new Group("server");
    private static final String NONDETERMINISTIC = "nondeterministic_output";
    private static final String ALL_NODES = "request_policy:all_nodes";
    private static final String ALL_SUCCEEDED = "response_policy:all_succeeded";
    private static final int DEFAULT_COUNT = 10;

    private SlowCommands() {}

    static List<ServedCommand> rows() {
        return List.of(
                SERVER.command("latency", -2).subcommands(List.of(
                        report("histogram", -2).immediate(SlowCommands::histogram)
                                .since("7.0.0", "Returns how long the calls of commands took."),
                        report("history", 3).immediate(SlowCommands::history)
                                .since("2.8.13", "Returns the seconds with a slow command."),
                        report("latest", 2).immediate(SlowCommands::latest)
                                .since("2.8.13", "Returns the last second with a slow command."),
                        latency("reset", -2).tips(ALL_NODES, "response_policy:agg_sum")
                                .immediate(SlowCommands::resetSpikes)
                                .since("2.8.13", "Forgets the seconds with a slow command.")))
                        .help("2.8.13")
                        .since("2.8.13", "Commands about the durations of commands."),
                SERVER.command("slowlog", -2).subcommands(List.of(
                        slowlog("get", -2).tips(ALL_NODES, NONDETERMINISTIC)
                                .immediate(SlowCommands::entries)
                                .since("2.2.12", "Returns the latest slow commands."),
                        slowlog("len", 2)
                                .tips(ALL_NODES, "response_policy:agg_sum", NONDETERMINISTIC)
                                .immediate((session, _, out) -> out
                                        .integer(of(session).slowLog().entries().size()))
                                .since("2.2.12", "Returns the number of entries."),
                        slowlog("reset", 2).tips(ALL_NODES, ALL_SUCCEEDED)
                                .immediate(SlowCommands::resetLog)
                                .since("2.2.12", "Removes all entries.")))
                        .help("6.2.0").since("2.2.12", "Commands about slow commands."));
    }

    private static CommandRow report(String name, int arity) {
        return latency(name, arity).tips(NONDETERMINISTIC, ALL_NODES, "response_policy:special");
    }

    private static CommandRow latency(String name, int arity) {
        return SERVER.command("latency|" + name, arity, ADMIN, NOSCRIPT, LOADING, STALE)
                .needs(AccessRequirement.ADMIN);
    }

    private static CommandRow slowlog(String name, int arity) {
        return SERVER.command("slowlog|" + name, arity, ADMIN, LOADING, STALE)
                .needs(AccessRequirement.ADMIN);
    }

    private static ClientStatistics of(Session session) {
        return session.server().node().statistics();
    }

    private static void histogram(Session session, Arguments arguments, ReplyWriter out) {
        var wanted = new HashSet<String>();
        for (int i = 2; i < arguments.count(); i++)
            wanted.add(arguments.text(i).toLowerCase(Locale.ROOT));
        var commands = of(session).commands().commands();
        commands.entrySet().removeIf(each -> each.getValue().calls() == 0 || !wanted.isEmpty()
                && !wanted.contains(each.getKey())
                && !wanted.contains(each.getKey().split("\\|", -1)[0]));
        out.map(commands.size());
        commands.forEach((name, figures) -> {
            var histogram = figures.histogram();
            out.bulkString(name);
            out.map(2);
            out.bulkString("calls");
            out.integer(figures.calls());
            out.bulkString("histogram_usec");
            out.map(histogram.size());
            histogram.forEach((micros, calls) -> {
                out.integer(micros);
                out.integer(calls);
            });
        });
    }

    private static void history(Session session, Arguments arguments, ReplyWriter out) {
        List<LatencySpikes.Spike> spikes = arguments.is(2, LatencySpikes.EVENT)
                ? of(session).spikes().history()
                : List.of();
        out.array(spikes.size());
        for (var spike : spikes) {
            out.array(2);
            out.integer(spike.epochSeconds());
            out.integer(spike.millis());
        }
    }

    private static void latest(Session session, Arguments arguments, ReplyWriter out) {
        var spikes = of(session).spikes().history();
        out.array(spikes.isEmpty() ? 0 : 1);
        if (spikes.isEmpty()) return;
        out.array(4);
        out.bulkString(LatencySpikes.EVENT);
        out.integer(spikes.getLast().epochSeconds());
        out.integer(spikes.getLast().millis());
        out.integer(of(session).spikes().longestMillis());
    }

    private static void resetSpikes(Session session, Arguments arguments, ReplyWriter out) {
        boolean isNamed = arguments.count() == 2 || IntStream.range(2, arguments.count())
                .anyMatch(i -> arguments.is(i, LatencySpikes.EVENT));
        out.flag(isNamed && !of(session).spikes().history().isEmpty());
        if (isNamed) of(session).spikes().reset();
    }

    private static void entries(Session session, Arguments arguments, ReplyWriter out) {
        if (arguments.count() > 3) throw CommandError.subcommandSyntax(arguments);
        long count = arguments.count() == 2
                ? DEFAULT_COUNT
                : arguments.integer(2, -1, Long.MAX_VALUE,
                        "ERR count should be greater than or equal to -1");
        var entries = of(session).slowLog().entries().stream()
                .limit(count < 0 ? Long.MAX_VALUE : count).toList();
        out.array(entries.size());
        for (var entry : entries) {
            out.array(6);
            out.integer(entry.id());
            out.integer(entry.epochSeconds());
            out.integer(entry.micros());
            out.array(entry.arguments().size());
            entry.arguments().forEach(out::bulkString);
            out.bulkString(entry.client());
            // Libraries fail on a further field. A client's name has no spaces.
            out.bulkString(entry.user().isEmpty()
                    ? entry.clientName()
                    : (entry.clientName() + " user=" + entry.user()).strip());
        }
    }

    private static void resetLog(Session session, Arguments arguments, ReplyWriter out) {
        of(session).slowLog().reset();
        out.ok();
    }
}
