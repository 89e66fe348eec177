package org.bellwether.server.resp.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.bellwether.server.resp.connection.CommandFlag.ALLOW_BUSY;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.LOADING;
import static org.bellwether.server.resp.connection.CommandFlag.NOSCRIPT;
import static org.bellwether.server.resp.connection.CommandFlag.NO_AUTH;
import static org.bellwether.server.resp.connection.CommandFlag.STALE;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.server.resp.cluster.Replicas;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandContext;
import org.bellwether.server.resp.connection.CommandFlag;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandRow;
import org.bellwether.server.resp.connection.CommandRow.Group;
import org.bellwether.server.resp.connection.Permission;
import org.bellwether.server.resp.connection.RespConfig;
import org.bellwether.server.resp.connection.RespRequest;
import org.bellwether.server.resp.connection.Session;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.RespWriter;
import org.bellwether.server.resp.protocol.WholeNumber;
import org.jspecify.annotations.Nullable;

/// The commands about the client's own connection, except `CLIENT`.
final class ConnectionCommands {
    private static final byte[] DEFAULT_USER = "default".getBytes(ISO_8859_1);
    private static final Group CONNECTION = new Group("connection", AclCategory.CONNECTION);

    private ConnectionCommands() {}

    static List<CommandInfo> rows() {
        return List.of(
                command("auth", -2, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .cost("O(N) where N is the number of passwords of the user.")
                        .exclusive(ConnectionCommands::auth, ConnectionCommands::authInTransaction)
                        .since("1.0.0", "Authenticates the client."),
                command("echo", 2, LOADING, STALE, FAST)
                        .simple(ConnectionCommands::echo)
                        .since("1.0.0", "Returns its argument."),
                command("hello", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .exclusive(ConnectionCommands::hello,
                                ConnectionCommands::helloInTransaction)
                        .since("6.0.0", "Chooses the protocol and can authenticate the client."),
                command("ping", -1, FAST)
                        .tips("request_policy:all_shards", "response_policy:all_succeeded")
                        .simple(ConnectionCommands::ping)
                        .since("1.0.0", "Returns PONG, or its argument."),
                command("quit", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .immediate(ConnectionCommands::quit)
                        .since("1.0.0", "Closes the connection."),
                command("reset", 1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, ALLOW_BUSY)
                        .immediate(ConnectionCommands::reset)
                        .since("6.2.0", "Restores the state of a new connection."));
    }

    private static CommandRow command(String name, int arity, CommandFlag... flags) {
        return CONNECTION.command(name, arity, flags).needs(Permission.LOGIN);
    }

    private static void ping(CommandContext context, Arguments arguments, RespWriter out) {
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
            out.bulkString(arguments.get(1));
        }
    }

    private static void echo(CommandContext context, Arguments arguments, RespWriter out) {
        out.bulkString(arguments.get(1));
    }

    private static void quit(Session session, Arguments arguments, RespWriter out) {
        out.ok();
        session.connection().endAfterThis();
    }

    private static void reset(Session session, Arguments arguments, RespWriter out) {
        session.reset();
        out.simpleString("RESET");
    }

    /// A user and a password, as the client has sent them.
    private record Credentials(byte[] user, byte[] password) {
        static Credentials ofAuth(Session session, Arguments arguments) {
            if (arguments.count() > 3) throw CommandError.syntax();
            if (arguments.count() == 3)
                return new Credentials(arguments.get(1), arguments.get(2));
            var server = session.server();
            if (server.config().password() == null && server.security().settings() == null) {
                throw new CommandError("ERR AUTH <password> called without any password configured"
                        + " for the default user. Are you sure your configuration is correct?");
            }
            return new Credentials(DEFAULT_USER, arguments.get(1));
        }

        /// @throws CommandError if the password is wrong, or is that of a user, whose check takes too long for a transaction
        void logInWithinTransaction(Session session) {
            if (session.server().security().settings() != null)
                throw new CommandError("ERR Command not allowed inside a transaction");
            session.logInWithoutUsers(user, password);
        }
    }

    private static void auth(RespRequest request) {
        var session = request.session();
        var credentials = Credentials.ofAuth(session, request.arguments());
        session.logIn(credentials.user, credentials.password, error -> request.answer(out -> {
            if (error == null)
                out.ok();
            else
                out.error(error);
        }));
    }

    private static void authInTransaction(Session session, Arguments arguments, RespWriter out) {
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
                    ? protocol(arguments.get(1))
                    : session.connection().isResp3() ? 3 : 2;
            for (int i = 2; i < arguments.count(); i++) {
                int left = arguments.count() - 1 - i;
                if (arguments.is(i, "auth") && left >= 2) {
                    credentials = new Credentials(arguments.get(i + 1), arguments.get(i + 2));
                    i += 2;
                } else if (arguments.is(i, "setname") && left >= 1) {
                    name = arguments.name(++i, "Client names");
                } else {
                    throw new CommandError("ERR Syntax error in HELLO option '" + arguments.text(i)
                            + "'");
                }
            }
        }

        void answer(Session session, RespWriter out) {
            if (!session.isAuthenticated()) {
                out.error("NOAUTH HELLO must be called with the client already authenticated,"
                        + " otherwise the HELLO <proto> AUTH <user> <pass> option can be used to"
                        + " authenticate the client and select the RESP protocol version at the"
                        + " same time");
                return;
            }
            if (name != null) session.setName(name);
            out.setResp3(protocol == 3);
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
        session.logIn(credentials.user, credentials.password, error -> request.answer(out -> {
            if (error == null)
                greeting.answer(session, out);
            else
                out.error(error);
        }));
    }

    private static void helloInTransaction(Session session, Arguments arguments, RespWriter out) {
        var greeting = new Greeting(session, arguments);
        if (greeting.credentials != null) greeting.credentials.logInWithinTransaction(session);
        greeting.answer(session, out);
    }

    private static int protocol(byte[] text) {
        int version = WholeNumber.parse(text, Integer.MIN_VALUE, Integer.MAX_VALUE,
                "ERR Protocol version is not an integer or out of range");
        if (version < 2 || version > 3)
            throw new CommandError("NOPROTO unsupported protocol version");
        return version;
    }

    private static void writeProperties(Session session, int protocol, RespWriter out) {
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
        out.bulkString(session.mode());
        out.bulkString("role");
        out.bulkString(Replicas.asSeenBy(session.server()).isMaster() ? "master" : "replica");
        out.bulkString("modules");
        out.array(0);
    }
}
