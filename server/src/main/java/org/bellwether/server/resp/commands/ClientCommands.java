package org.bellwether.server.resp.commands;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.bellwether.api.Consistency;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.server.resp.connection.ServedCommand;
import org.bellwether.server.resp.connection.Session;
import org.bellwether.server.resp.rights.Permission;
import org.bellwether.server.resp.table.CommandRow;
import org.bellwether.server.resp.table.CommandRow.Group;
import org.bellwether.server.security.User;

/// `CLIENT`: names, lists and closes connections. [TrackingCommands] has the subcommands about cached keys.
final class ClientCommands {
    private static final Group CONNECTION = new Group("connection", AclCategory.CONNECTION);
    private static final Group CONTAINER = new Group("connection");

    private ClientCommands() {}

    static List<ServedCommand> rows() {
        return List.of(CONTAINER.command("client", -2)
                .subcommands(TrackingCommands.subcommands())
                .subcommands(List.of(
                        own("getname", 2).immediate(ClientCommands::getName).since("2.6.9",
                                "Returns the name of this connection."),
                        own("id", 2).immediate(ClientCommands::id).since("5.0.0",
                                "Returns the id of this connection."),
                        own("info", 2).tips("nondeterministic_output")
                                .immediate(ClientCommands::info)
                                .since("6.2.0", "Returns the properties of this connection."),
                        all("kill", -3)
                                .cost("O(N) where N is the number of connections.")
                                .immediate(ClientCommands::kill)
                                .since("2.4.0", "Closes connections."),
                        all("list", -2).tips("nondeterministic_output")
                                .cost("O(N) where N is the number of connections.")
                                .immediate(ClientCommands::list)
                                .since("2.4.0", "Returns the properties of all connections."),
                        all("no-evict", 3)
                                .immediate(ClientCommands::noEvict)
                                .since("7.0.0",
                                        "Sets whether this connection is closed last when memory"
                                                + " is full."),
                        own("no-touch", 3)
                                .immediate(ClientCommands::noTouch)
                                .since("7.2.0", "Has no effect; accesses are not stored."),
                        own("reads", -2).immediate(ClientCommands::reads).since("7.4.0",
                                "Sets or returns the consistency of this connection's reads."),
                        own("reply", 3).immediate(ClientCommands::reply).since("3.2.0",
                                "Sets whether this connection gets replies."),
                        own("setinfo", 4)
                                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                                .immediate(ClientCommands::setInfo)
                                .since("7.2.0", "Sets the name and version of the client library."),
                        own("setname", 3).immediate(ClientCommands::setName).since("2.6.9",
                                "Sets the name of this connection."),
                        all("unblock", -3)
                                .cost("O(N) where N is the number of connections.")
                                .immediate(ClientCommands::unblock)
                                .since("5.0.0", "Ends the blocking command of a connection.")))
                .help("5.0.0", AclCategory.CONNECTION)
                .since("2.4.0", "Commands about connections."));
    }

    /// A subcommand about the client's own connection.
    static CommandRow own(String name, int arity) {
        return CONNECTION.command("client|" + name, arity, NOSCRIPT, LOADING, STALE)
                .needs(Permission.LOGIN);
    }

    private static CommandRow all(String name, int arity) {
        return CONNECTION.command("client|" + name, arity, ADMIN, NOSCRIPT, LOADING, STALE)
                .needs(Permission.ADMIN);
    }

    private static void id(Session session, Arguments arguments, ReplyWriter out) {
        out.integer(session.id());
    }

    private static void getName(Session session, Arguments arguments, ReplyWriter out) {
        if (session.name().isEmpty()) {
            out.nullBulkString();
        } else {
            out.bulkString(session.name());
        }
    }

    private static void setName(Session session, Arguments arguments, ReplyWriter out) {
        session.setName(arguments.printableName(2, "Client names"));
        out.ok();
    }

    private static void setInfo(Session session, Arguments arguments, ReplyWriter out) {
        if (arguments.is(2, "lib-name")) {
            session.setLibrary(arguments.printableName(3, "lib-name"));
        } else if (arguments.is(2, "lib-ver")) {
            session.setLibraryVersion(arguments.printableName(3, "lib-ver"));
        } else {
            throw new CommandError("ERR Unrecognized option '" + arguments.text(2) + "'");
        }
        out.ok();
    }

    private static void noEvict(Session session, Arguments arguments, ReplyWriter out) {
        boolean on = arguments.is(2, "on");
        if (!on && !arguments.is(2, "off")) throw CommandError.syntax();
        session.setSpared(on);
        out.ok();
    }

    /// Has no effect, because the last access to a key is not stored.
    private static void noTouch(Session session, Arguments arguments, ReplyWriter out) {
        if (!arguments.is(2, "on") && !arguments.is(2, "off")) throw CommandError.syntax();
        out.ok();
    }

    private static void reply(Session session, Arguments arguments, ReplyWriter out) {
        if (arguments.is(2, "on")) {
            session.setReplies(true);
            out.ok();
        } else if (arguments.is(2, "off")) {
            session.setReplies(false);
        } else if (arguments.is(2, "skip")) {
            session.skipNextReply();
        } else {
            throw CommandError.syntax();
        }
    }

    /// A command that Redis does not have. It overrides the consistency of the port, or returns the current one.
    private static void reads(Session session, Arguments arguments, ReplyWriter out) {
        if (arguments.count() > 3) throw CommandError.wrongNumber("client|reads");
        if (arguments.count() == 2) {
            out.bulkString(name(session.reads()));
            return;
        }
        session.chooseReads(switch (arguments.text(2).toLowerCase(Locale.ROOT)) {
            case "linearizable" -> Consistency.LINEARIZABLE;
            case "lease" -> Consistency.LEASE;
            case "local" -> Consistency.LOCAL;
            case "default" -> null;
            default -> throw new CommandError("ERR CLIENT READS is LINEARIZABLE, LEASE, LOCAL or"
                    + " DEFAULT, got '" + arguments.text(2) + "'");
        });
        out.ok();
    }

    private static String name(Consistency reads) {
        return switch (reads) {
            case Consistency.Linearizable _ -> "linearizable";
            case Consistency.Lease _ -> "lease";
            case Consistency.Local _ -> "local";
            case Consistency.AfterWrite _ -> throw new IllegalStateException(
                    reads + " applies to a single read");
        };
    }

    // Lists.

    private static void info(Session session, Arguments arguments, ReplyWriter out) {
        out.verbatim(line(session, System.nanoTime()));
    }

    private static void list(Session session, Arguments arguments, ReplyWriter out) {
        Predicate<Session> wanted = _ -> true;
        if (arguments.count() == 4 && arguments.is(2, "type")) {
            wanted = ofType(arguments, 3);
        } else if (arguments.count() >= 4 && arguments.is(2, "id")) {
            var ids = new ArrayList<Long>();
            for (int i = 3; i < arguments.count(); i++)
                ids.add(arguments.integer(i, 1, Long.MAX_VALUE, "ERR Invalid client ID"));
            wanted = each -> ids.contains(each.id());
        } else if (arguments.count() != 2) {
            throw CommandError.syntax();
        }
        var text = new StringBuilder();
        long now = System.nanoTime();
        for (var connection : session.server().connections()) {
            if (wanted.test(connection.session())) text.append(line(connection.session(), now));
        }
        out.verbatim(text.toString());
    }

    private static String line(Session session, long nowNanos) {
        var connection = session.connection();
        return ("id=%d addr=%s laddr=%s fd=-1 name=%s age=%d idle=%d flags=%s db=%d sub=%d"
                + " psub=%d ssub=0 multi=%d qbuf=0 qbuf-free=0 argv-mem=0 multi-mem=%d rbs=0 rbp=0 obl=0"
                + " oll=0 omem=%d tot-mem=%d events=r cmd=%s user=%s redir=%d resp=%d"
                + " lib-name=%s lib-ver=%s\n").formatted(session.id(), remote(session),
                        local(session), session.name(), session.ageSeconds(nowNanos),
                        connection.idleSeconds(nowNanos), flags(session), session.database(),
                        session.subscriptions().channelCount(),
                        session.subscriptions().patternCount(), session.multi().queuedCount(),
                        session.multi().heldBytes(), connection.out().pendingBytes(),
                        connection.recount(),
                        session.lastCommand(), session.user(),
                        TrackingCommands.redirect(session),
                        connection.out().isResp3() ? 3 : 2,
                        session.library(), session.libraryVersion());
    }

    private static String flags(Session session) {
        var flags = (session.subscriptions().isEmpty() ? "" : "P")
                + (session.multi().isOpen() ? "x" : "")
                + (session.connection().isBlocked() ? "b" : "") + TrackingCommands.flags(session)
                + (session.isSpared() ? "e" : "");
        return flags.isEmpty() ? "N" : flags;
    }

    private static String remote(Session session) {
        return text(session.connection().channel().remoteAddress());
    }

    private static String local(Session session) {
        return text(session.connection().channel().localAddress());
    }

    private static String text(SocketAddress address) {
        return address instanceof InetSocketAddress inet
                ? NetUtil.toSocketAddressString(inet)
                : "?:0";
    }

    private static Predicate<Session> ofType(Arguments arguments, int index) {
        return switch (arguments.text(index).toLowerCase(Locale.ROOT)) {
            case "normal" -> each -> each.subscriptions().isEmpty();
            case "pubsub" -> each -> !each.subscriptions().isEmpty();
            // Nodes replicate over connections of another protocol.
            case "master", "replica", "slave" -> _ -> false;
            default -> throw new CommandError("ERR Unknown client type '" + arguments.text(index)
                    + "'");
        };
    }

    private static void unblock(Session session, Arguments arguments, ReplyWriter out) {
        if (arguments.count() > 4) {
            throw new CommandError("ERR unknown subcommand or wrong number of arguments for '"
                    + arguments.text(1) + "'. Try CLIENT HELP.");
        }
        boolean isError = arguments.count() == 4 && !arguments.is(3, "timeout");
        if (isError && !arguments.is(3, "error"))
            throw new CommandError("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        long id = arguments.integer(2);
        var error = isError ? "UNBLOCKED client unblocked via CLIENT UNBLOCK" : null;
        boolean wasBlocked = false;
        for (var connection : session.server().connections()) {
            if (connection.id() == id) wasBlocked = connection.blocking().unblock(error);
        }
        out.integer(wasBlocked ? 1 : 0);
    }

    // Closing.

    private static void kill(Session session, Arguments arguments, ReplyWriter out) {
        if (arguments.count() == 3) {
            var address = arguments.text(2);
            if (close(session, each -> remote(each).equals(address)) == 0)
                throw new CommandError("ERR No such client");
            out.ok();
        } else {
            out.integer(close(session, filter(session, arguments)));
        }
    }

    private static Predicate<Session> filter(Session session, Arguments arguments) {
        boolean skipMe = true;
        Predicate<Session> wanted = _ -> true;
        for (int i = 2; i < arguments.count(); i += 2) {
            if (i + 1 == arguments.count()) throw CommandError.syntax();
            if (arguments.is(i, "skipme")) {
                skipMe = arguments.is(i + 1, "yes");
                if (!skipMe && !arguments.is(i + 1, "no")) throw CommandError.syntax();
            } else {
                wanted = wanted.and(condition(session, arguments, i));
            }
        }
        return skipMe ? wanted.and(each -> each != session) : wanted;
    }

    private static Predicate<Session> condition(Session session, Arguments arguments,
            int index) {
        var value = arguments.text(index + 1);
        return switch (arguments.text(index).toLowerCase(Locale.ROOT)) {
            case "id" -> {
                long id = arguments.integer(index + 1, 1, Long.MAX_VALUE,
                        "ERR client-id should be greater than 0");
                yield each -> each.id() == id;
            }
            case "addr" -> each -> remote(each).equals(value);
            case "laddr" -> each -> local(each).equals(value);
            case "type" -> ofType(arguments, index + 1);
            case "user" -> {
                var settings = session.server().security().settings();
                if (!value.equals(User.DEFAULT)
                        && (settings == null || settings.user(value) == null))
                    throw new CommandError("ERR No such user '" + value + "'");
                yield each -> each.user().equals(value);
            }
            case "maxage" -> {
                long age = arguments.integer(index + 1);
                long now = System.nanoTime();
                yield each -> each.ageSeconds(now) >= age;
            }
            default -> throw CommandError.syntax();
        };
    }

    private static int close(Session session, Predicate<Session> wanted) {
        int closed = 0;
        for (var connection : session.server().connections()) {
            if (!wanted.test(connection.session())) continue;
            if (connection == session.connection()) {
                connection.endAfterThis();
            } else {
                connection.close();
            }
            closed++;
        }
        return closed;
    }
}
