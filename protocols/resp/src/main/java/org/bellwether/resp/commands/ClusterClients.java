package org.bellwether.resp.commands;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.frontend.security.User;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.CommandPermissions;
import org.bellwether.resp.session.ClientLine;
import org.bellwether.resp.session.RespNode;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow;

/// The commands about the clients of all nodes: `MONITOR`, and `CLIENT LIST`, `KILL`, `UNBLOCK`, `PAUSE`
/// and `UNPAUSE`. A node performs one for its own clients, sends it to the other nodes, and adds up
/// their answers. Inside a transaction it does not wait for them.
public final class ClusterClients {
    private static final Arguments MONITOR = Arguments.of("monitor".getBytes(ISO_8859_1));
    private static final long PAUSE_MILLIS_MAX = Duration.ofDays(365).toMillis();

    private final RespNode node;

    /// @param onlyUser whose connections the caller may see; empty for all
    private record Question(Arguments arguments, long callerId, String onlyUser) {
        Bytes encode() {
            var out = new FieldWriter(64).i64(callerId).text(onlyUser).i32(arguments.count());
            for (int i = 0; i < arguments.count(); i++)
                out.bytes(arguments.raw(i));
            return Bytes.wrap(out.toBytes());
        }

        static Question decode(Bytes encoded) {
            var in = new FieldReader(encoded.array());
            long callerId = in.i64();
            var onlyUser = in.text();
            var words = in.list(Integer.BYTES, "arguments", () -> in.bytes().array());
            return new Question(Arguments.of(words.toArray(byte[][]::new)), callerId, onlyUser);
        }

        /// Returns the command, or the subcommand of `CLIENT`.
        String name() {
            return arguments.text(arguments.count() == 1 ? 0 : 1).toLowerCase(Locale.ROOT);
        }
    }

    public ClusterClients(RespNode node) {
        this.node = node;
    }

    /// Lets a row run on all nodes.
    static CommandRow onAllNodes(CommandRow row) {
        return row.exclusive(
                request -> of(request.session()).ask(request.session(), request.arguments(),
                        request::answer),
                (session, arguments, out) -> {
                    var clients = of(session);
                    var question = questionOf(session, arguments);
                    var own = clients.perform(question);
                    clients.tell(question);
                    reply(question, List.of(own), out);
                });
    }

    private static ClusterClients of(Session session) {
        return new ClusterClients(session.server().node());
    }

    private void ask(Session session, Arguments arguments, Consumer<RespRequest.Reply> done) {
        var question = questionOf(session, arguments);
        var own = perform(question);
        Consumer<List<Bytes>> finish = others -> done.accept(out -> {
            reply(question, Stream.concat(Stream.of(own), others.stream()).toList(), out);
            // No line may come before the reply.
            if (question.name().equals("monitor")) node.monitors().add(session.connection());
        });
        node.questions().ask(question.encode(),
                others -> whenInEffect(question, () -> finish.accept(others)));
    }

    private void whenInEffect(Question question, Runnable task) {
        if (question.name().equals("pause"))
            node.pause().afterStartedWrites(task);
        else
            task.run();
    }

    private void tell(Question question) {
        node.questions().ask(question.encode(), _ -> {
        });
    }

    private static Question questionOf(Session session, Arguments arguments) {
        var settings = session.server().security().settings();
        for (int i = 2; i + 1 < arguments.count() && arguments.is(1, "kill"); i += 2) {
            var user = arguments.text(i + 1);
            if (arguments.is(i, "user") && !user.equals(User.DEFAULT)
                    && (settings == null || settings.user(user) == null))
                throw new CommandError("ERR No such user '" + user + "'");
        }
        boolean seesAll = CommandPermissions.seesAllClients(session.access());
        return new Question(arguments, session.id(), seesAll ? "" : session.auth().user());
    }

    /// @param answers of the nodes: lines for `LIST`, otherwise one byte for each client that was found
    private static void reply(Question question, List<Bytes> answers, ReplyWriter out) {
        int found = answers.stream().mapToInt(Bytes::length).sum();
        switch (question.name()) {
            case "list" -> out.verbatim(answers.stream()
                    .map(lines -> new String(lines.array(), ISO_8859_1))
                    .collect(Collectors.joining()));
            case "kill" -> {
                if (question.arguments.count() > 3)
                    out.integer(found);
                else if (found == 0)
                    out.error("ERR No such client");
                else
                    out.ok();
            }
            case "unblock" -> out.flag(found > 0);
            default -> out.ok();
        }
    }

    /// Answers the question of another node.
    public void answer(NodeId from, Bytes encoded, Consumer<Bytes> answer) {
        var question = Question.decode(encoded);
        if (question.name().equals("monitor")) node.monitors().renew(from);
        var own = perform(question);
        whenInEffect(question, () -> answer.accept(own));
    }

    /// Called every second.
    public void renewMonitors() {
        if (node.monitors().hasClients()) tell(new Question(MONITOR, 0, ""));
    }

    /// @throws CommandError if the arguments are wrong; nothing has happened then
    private Bytes perform(Question question) {
        var arguments = question.arguments;
        int found = 0;
        switch (question.name()) {
            case "list" -> {
                return list(question);
            }
            case "kill" -> found = kill(question);
            case "unblock" -> found = unblock(arguments);
            case "pause" -> pause(arguments);
            case "unpause" -> node.pause().end();
            default -> {
            }
        }
        return Bytes.wrap(new byte[found]);
    }

    private Stream<Session> sessions() {
        return node.sessions().stream();
    }

    private Bytes list(Question question) {
        var onlyUser = question.onlyUser;
        return Bytes.wrap(sessions().filter(ClientFilter.ofList(question.arguments))
                .filter(each -> onlyUser.isEmpty()
                        || each.auth().isAuthenticated() && each.auth().user().equals(onlyUser))
                .map(ClientLine::of).collect(Collectors.joining()).getBytes(ISO_8859_1));
    }

    private int kill(Question question) {
        var killed = sessions().filter(ClientFilter.ofKill(question.arguments, question.callerId))
                .toList();
        for (var session : killed) {
            if (session.id() == question.callerId)
                session.connection().endAfterThis();
            else
                session.connection().close();
        }
        return killed.size();
    }

    private int unblock(Arguments arguments) {
        if (arguments.count() > 4) throw CommandError.subcommandSyntax(arguments);
        boolean isError = arguments.count() == 4 && !arguments.is(3, "timeout");
        if (isError && !arguments.is(3, "error"))
            throw new CommandError("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        long id = arguments.integer(2);
        var error = isError ? "UNBLOCKED client unblocked via CLIENT UNBLOCK" : null;
        var found = sessions().filter(each -> each.id() == id).findFirst();
        return found.isPresent() && found.get().connection().unblock(error) ? 1 : 0;
    }

    private void pause(Arguments arguments) {
        if (arguments.count() > 4) throw CommandError.subcommandSyntax(arguments);
        boolean onlyWrites = arguments.count() == 4 && arguments.is(3, "write");
        if (arguments.count() == 4 && !onlyWrites && !arguments.is(3, "all"))
            throw new CommandError("ERR CLIENT PAUSE mode must be WRITE or ALL");
        long millis = arguments.integer(2, "ERR timeout is not an integer or out of range");
        if (millis < 0) throw new CommandError("ERR timeout is negative");
        node.pause().begin(Math.min(millis, PAUSE_MILLIS_MAX), onlyWrites);
    }
}
