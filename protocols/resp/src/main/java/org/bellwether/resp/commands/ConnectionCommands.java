package org.bellwether.resp.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.redis.command.CommandFlag.ALLOW_BUSY;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.NO_AUTH;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.key.DatabaseNumbers;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.cluster.ReplicationView;
import org.bellwether.resp.config.RespConfig;
import org.bellwether.resp.config.RespConfig.Waiver;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.CommandContext;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.ServedCommand.Trait;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// The commands about the client's own connection, except `CLIENT`.
final class ConnectionCommands {
    private static final byte[] DEFAULT_USER = "default".getBytes(ISO_8859_1);
    private static final Group CONNECTION = new Group("connection", AclCategory.CONNECTION);

    private ConnectionCommands() {}

    static List<ServedCommand> rows() {
        return List.of(
                command("auth", -2, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .cost("O(N) where N is the number of passwords of the user.")
                        .exclusive(ConnectionCommands::auth, ConnectionCommands::authInTransaction)
                        .since("1.0.0", "Authenticates the client."),
                command("echo", 2, LOADING, STALE, FAST)
                        .with(Trait.PIPELINED).simple(ConnectionCommands::echo)
                        .since("1.0.0", "Returns its argument."),
                command("hello", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .exclusive(ConnectionCommands::hello,
                                ConnectionCommands::helloInTransaction)
                        .since("6.0.0", "Chooses the protocol and can authenticate the client."),
                command("ping", -1, FAST)
                        .tips("request_policy:all_shards", "response_policy:all_succeeded")
                        .with(Trait.WHILE_SUBSCRIBED, Trait.PIPELINED)
                        .simple(ConnectionCommands::ping)
                        .since("1.0.0", "Returns PONG, or its argument."),
                command("quit", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .with(Trait.WHILE_SUBSCRIBED, Trait.NEVER_QUEUED)
                        .immediate(ConnectionCommands::quit)
                        .deprecated("7.2.0", "just closing the connection")
                        .since("1.0.0", "Closes the connection."),
                command("reset", 1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .with(Trait.WHILE_SUBSCRIBED, Trait.NEVER_QUEUED)
                        .immediate(ConnectionCommands::reset)
                        .since("6.2.0", "Restores the state of a new connection."),
                command("select", 2, LOADING, STALE, FAST).with(Trait.PIPELINED)
                        .simple(ConnectionCommands::select)
                        .since("1.0.0", "Selects the database for the following commands."));
    }

    private static CommandRow command(String name, int arity, CommandFlag... flags) {
        return CONNECTION.command(name, arity, flags).needs(AccessRequirement.LOGIN);
    }

    private static void ping(CommandContext context, Arguments arguments, ReplyWriter out) {
        if (arguments.count() > 2) throw CommandError.wrongNumber("ping");
        if (!out.isResp3() && context.hasSubscriptions()) {
            // The form of a message, because the client expects nothing else.
            out.array(2);
            out.bulkString("pong");
            out.bulkString(arguments.count() == 1 ? Bytes.EMPTY : arguments.bytes(1));
            return;
        }
        if (arguments.count() == 1) {
            out.simpleString("PONG");
        } else {
            out.bulkString(arguments.raw(1));
        }
    }

    private static void echo(CommandContext context, Arguments arguments, ReplyWriter out) {
        out.bulkString(arguments.raw(1));
    }

    private static void quit(Session session, Arguments arguments, ReplyWriter out) {
        out.ok();
        session.connection().endAfterThis();
    }

    private static void reset(Session session, Arguments arguments, ReplyWriter out) {
        session.reset();
        out.simpleString("RESET");
    }

    /// A user and a password, as the client has sent them.
    private record Credentials(byte[] user, byte[] password) {
        static Credentials ofAuth(Session session, Arguments arguments) {
            if (arguments.count() > 3) throw CommandError.syntax();
            if (arguments.count() == 3)
                return new Credentials(arguments.raw(1), arguments.raw(2));
            if (session.auth().hasNoPassword()) {
                throw new CommandError("ERR AUTH <password> called without any password configured"
                        + " for the default user. Are you sure your configuration is correct?");
            }
            return new Credentials(DEFAULT_USER, arguments.raw(1));
        }

        /// @throws CommandError if the password is wrong, or is that of a user, whose check takes too long for a transaction
        void logInWithinTransaction(Session session) {
            if (session.server().security().settings() != null)
                throw new CommandError("ERR Command not allowed inside a transaction");
            session.auth().logInWithoutUsers(user, password);
        }
    }

    private static void auth(RespRequest request) {
        var session = request.session();
        var credentials = Credentials.ofAuth(session, request.arguments());
        session.auth().logIn(credentials.user, credentials.password,
                error -> request.answer(out -> {
                    if (error == null)
                        out.ok();
                    else
                        out.error(error);
                }));
    }

    private static void authInTransaction(Session session, Arguments arguments, ReplyWriter out) {
        Credentials.ofAuth(session, arguments).logInWithinTransaction(session);
        out.ok();
    }

    /// The arguments of `HELLO`.
    private static final class Greeting {
        private final int protocol;
        private @Nullable Credentials credentials;
        private @Nullable String name;

        Greeting(Session session, Arguments arguments) {
            protocol = arguments.count() > 1
                    ? protocol(arguments)
                    : session.connection().isResp3() ? 3 : 2;
            for (int i = 2; i < arguments.count(); i++) {
                int left = arguments.count() - 1 - i;
                if (arguments.is(i, "auth") && left >= 2) {
                    credentials = new Credentials(arguments.raw(i + 1), arguments.raw(i + 2));
                    i += 2;
                } else if (arguments.is(i, "setname") && left >= 1) {
                    name = arguments.printableName(++i, "Client names");
                } else {
                    throw new CommandError("ERR Syntax error in HELLO option '" + arguments.text(i)
                            + "'");
                }
            }
        }

        void answer(Session session, ReplyWriter out) {
            if (!session.auth().isAuthenticated()
                    && !session.server().config().waives(Waiver.SENTINEL_LOGIN)) {
                out.error("NOAUTH HELLO must be called with the client already authenticated,"
                        + " otherwise the HELLO <proto> AUTH <user> <pass> option can be used to"
                        + " authenticate the client and select the RESP protocol version at the"
                        + " same time");
                return;
            }
            if (name != null) session.client().setName(name);
            session.connection().out().setResp3(protocol == 3);
            writeProperties(session, protocol, out);
        }
    }

    private static void hello(RespRequest request) {
        var session = request.session();
        var greeting = new Greeting(session, request.arguments());
        var credentials = greeting.credentials;
        if (credentials == null) {
            request.answer(out -> greeting.answer(session, out));
            return;
        }
        session.auth().logIn(credentials.user, credentials.password,
                error -> request.answer(out -> {
                    if (error == null)
                        greeting.answer(session, out);
                    else
                        out.error(error);
                }));
    }

    private static void helloInTransaction(Session session, Arguments arguments, ReplyWriter out) {
        var greeting = new Greeting(session, arguments);
        if (greeting.credentials != null) greeting.credentials.logInWithinTransaction(session);
        greeting.answer(session, out);
    }

    private static int protocol(Arguments arguments) {
        int version = (int) arguments.integer(1, Integer.MIN_VALUE, Integer.MAX_VALUE,
                "ERR Protocol version is not an integer or out of range");
        if (version < 2 || version > 3)
            throw new CommandError("NOPROTO unsupported protocol version");
        return version;
    }

    private static void writeProperties(Session session, int protocol, ReplyWriter out) {
        out.map(7);
        out.bulkString("server");
        out.bulkString("redis");
        out.bulkString("version");
        out.bulkString(RespConfig.REDIS_VERSION);
        out.bulkString("proto");
        out.integer(protocol);
        out.bulkString("id");
        out.integer(session.id());
        out.bulkString("mode");
        out.bulkString(session.client().mode());
        out.bulkString("role");
        out.bulkString(
                ReplicationView.asSeenBy(session.server()).isMaster() ? "master" : "replica");
        out.bulkString("modules");
        out.array(0);
    }

    private static void select(CommandContext context, Arguments arguments, ReplyWriter out) {
        context.select(DatabaseNumbers.selected(context, arguments));
        out.ok();
    }
}
