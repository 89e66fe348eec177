package org.bellwether.resp.commands;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.math.BigDecimal;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.AclText;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.SettingsChange;
import org.bellwether.frontend.security.User;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.statistics.AclLog;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// `ACL`: shows and changes the users of the cluster. A cluster without users appears as a Redis that has only `default`.
final class AclCommands {
    private static final Group SERVER = new Group("server");
    private static final String SINCE = "6.0.0";
    private static final String PER_USER = "O(N) where N is the number of users.";
    private static final String PER_RULE = "O(N) where N is the number of rules.";
    private static final User OPEN_DEFAULT = new User(User.DEFAULT, true, List.of(),
            List.of(Rule.ADMIN));
    private static final int LOG_ENTRIES = 10;
    private static final int PASSWORD_BITS = 256;
    private static final int PASSWORD_BITS_MAX = 4096;
    /// In one command: enough to replace all passwords of a user. Each takes some tenths of a second.
    private static final int HASHED_MAX = 2 * User.PASSWORDS_MAX;
    private static final SecureRandom RANDOM = new SecureRandom();

    private AclCommands() {}

    static List<ServedCommand> rows() {
        return List.of(SERVER.command("acl", -2).subcommands(List.of(
                forAll("cat", -2).immediate(AclCommands::categories)
                        .since(SINCE, "Returns the categories, or the commands of one."),
                forAdmin("deluser", -3).forAllNodes().cost(PER_USER)
                        .exclusive(AclCommands::deleteUsers)
                        .since(SINCE, "Deletes users on all nodes."),
                forAdmin("dryrun", -4).immediate(AclCommands::dryRun)
                        .since("7.0.0", "Returns whether a user may run a command."),
                forAll("genpass", -2).immediate(AclCommands::generatePassword)
                        .since(SINCE, "Returns a random password."),
                forAdmin("getuser", 3).cost(PER_RULE).immediate(AclCommands::getUser)
                        .since(SINCE, "Returns the rules of a user."),
                forAdmin("list", 2).cost(PER_USER).immediate(AclCommands::list)
                        .since(SINCE, "Returns all users with their rules."),
                forAdmin("load", 2).immediate(AclCommands::load)
                        .since(SINCE, "Fails, because there is no file of users."),
                forAdmin("log", -2).immediate(AclCommands::log)
                        .since(SINCE, "Returns the latest refusals of this node."),
                forAdmin("save", 2).forAllNodes().immediate((_, _, out) -> out.ok())
                        .since(SINCE, "Has no effect, because every change is saved."),
                forAdmin("setuser", -3).forAllNodes().cost(PER_RULE).exclusive(AclCommands::setUser)
                        .since(SINCE, "Creates or changes a user on all nodes."),
                forAdmin("users", 2).cost(PER_USER).immediate(AclCommands::names)
                        .since(SINCE, "Returns the names of all users."),
                forAll("whoami", 2)
                        .immediate((session, _, out) -> out.bulkString(session.auth().user()))
                        .since(SINCE, "Returns the user of this connection.")))
                .help(SINCE).since(SINCE, "Commands about users."));
    }

    private static CommandRow forAll(String name, int arity) {
        return SERVER.command("acl|" + name, arity, NOSCRIPT, LOADING, STALE)
                .needs(AccessRequirement.LOGIN);
    }

    private static CommandRow forAdmin(String name, int arity) {
        return SERVER.command("acl|" + name, arity, ADMIN, NOSCRIPT, LOADING, STALE)
                .needs(AccessRequirement.ADMIN);
    }

    /// Returns whether the subcommand has its one optional argument.
    private static boolean hasOption(Arguments arguments) {
        if (arguments.count() > 3) throw CommandError.subcommandSyntax(arguments);
        return arguments.count() == 3;
    }

    private static List<String> texts(Arguments arguments, int from) {
        return IntStream.range(from, arguments.count()).mapToObj(arguments::text).toList();
    }

    private static void write(List<String> texts, ReplyWriter out) {
        out.array(texts.size());
        texts.forEach(out::bulkString);
    }

    private static void categories(Session session, Arguments arguments, ReplyWriter out) {
        if (!hasOption(arguments)) {
            write(AclCategory.OF_REDIS, out);
            return;
        }
        var name = arguments.text(2).toLowerCase(Locale.ROOT);
        if (!AclCategory.OF_REDIS.contains(name))
            throw new CommandError("ERR Unknown category '" + arguments.text(2) + "'");
        write(session.server().commands().inCategory("@" + name).stream().map(ServedCommand::name)
                .toList(), out);
    }

    private static void generatePassword(Session session, Arguments arguments, ReplyWriter out) {
        long bits = hasOption(arguments) ? arguments.integer(2) : PASSWORD_BITS;
        if (bits <= 0 || bits > PASSWORD_BITS_MAX) {
            throw new CommandError("ERR ACL GENPASS argument must be the number of bits for the"
                    + " output password, a positive number up to " + PASSWORD_BITS_MAX);
        }
        int digits = Math.ceilDiv((int) bits, 4);
        byte[] random = new byte[Math.ceilDiv(digits, 2)];
        RANDOM.nextBytes(random);
        out.bulkString(HexFormat.of().formatHex(random).substring(0, digits));
    }

    private static void load(Session session, Arguments arguments, ReplyWriter out) {
        throw new CommandError("ERR This Redis instance is not configured to use an ACL file."
                + " The cluster stores its users itself; change them with ACL SETUSER.");
    }

    private static void log(Session session, Arguments arguments, ReplyWriter out) {
        var log = session.server().node().statistics().aclLog();
        if (hasOption(arguments) && arguments.is(2, "reset")) {
            log.reset();
            out.ok();
            return;
        }
        long count = hasOption(arguments) ? Math.max(0, arguments.integer(2)) : LOG_ENTRIES;
        var entries = log.entries().stream().limit(count).toList();
        out.array(entries.size());
        entries.forEach(entry -> write(entry, out));
    }

    private static void write(AclLog.Entry entry, ReplyWriter out) {
        out.map(10);
        out.bulkString("count");
        out.integer(entry.count());
        for (var text : List.of("reason", entry.what().reason(), "context", entry.what().context(),
                "object", entry.what().object(), "username", entry.what().user(), "age-seconds"))
            out.bulkString(text);
        out.fraction(BigDecimal.valueOf(System.currentTimeMillis() - entry.lastMillis(), 3)
                .toPlainString());
        for (var text : List.of("client-info", entry.client(), "entry-id"))
            out.bulkString(text);
        out.integer(entry.id());
        out.bulkString("timestamp-created");
        out.integer(entry.firstMillis());
        out.bulkString("timestamp-last-updated");
        out.integer(entry.lastMillis());
    }

    // Showing users.

    private static List<User> users(Session session) {
        var settings = session.server().security().settings();
        return settings == null ? List.of(OPEN_DEFAULT) : settings.users();
    }

    private static @Nullable User user(Session session, String name) {
        return users(session).stream().filter(each -> each.name().equals(name)).findFirst()
                .orElse(null);
    }

    private static List<String> flags(Session session, User user) {
        var server = session.server();
        if (server.security().settings() == null && server.config().password() == null)
            return List.of("on", "nopass");
        return List.of(user.enabled() ? "on" : "off");
    }

    private static List<String> passwordIds(Session session, User user) {
        var server = session.server();
        // The password of the port has no salt, so anything computed from it would allow guessing.
        if (server.security().settings() == null && server.config().password() != null)
            return List.of("0".repeat(AclText.DIGEST_DIGITS));
        return user.passwords().stream().map(AclText::id).toList();
    }

    private static void names(Session session, Arguments arguments, ReplyWriter out) {
        write(users(session).stream().map(User::name).toList(), out);
    }

    private static void list(Session session, Arguments arguments, ReplyWriter out) {
        write(users(session).stream().map(user -> line(session, user)).toList(), out);
    }

    private static String line(Session session, User user) {
        var acl = user.aclRules();
        var words = new ArrayList<>(List.of("user", user.name()));
        words.addAll(flags(session, user));
        passwordIds(session, user).forEach(id -> words.add("#" + id));
        words.add(AclText.keys(acl));
        var channels = AclText.channels(acl);
        if (!channels.equals("&*")) words.add("resetchannels");
        words.add(channels);
        words.add(acl.databases().toRule());
        words.add(AclText.commands(acl));
        words.removeIf(String::isEmpty);
        return String.join(" ", words);
    }

    private static void getUser(Session session, Arguments arguments, ReplyWriter out) {
        var user = user(session, arguments.text(2));
        if (user == null) {
            out.nullBulkString();
            return;
        }
        var acl = user.aclRules();
        var flags = flags(session, user);
        out.map(acl.databases().isAll() ? 6 : 7);
        out.bulkString("flags");
        out.set(flags.size());
        flags.forEach(out::bulkString);
        out.bulkString("passwords");
        write(passwordIds(session, user), out);
        out.bulkString("commands");
        out.bulkString(AclText.commands(acl));
        out.bulkString("keys");
        out.bulkString(AclText.keys(acl));
        out.bulkString("channels");
        out.bulkString(AclText.channels(acl));
        if (!acl.databases().isAll()) {
            out.bulkString("databases");
            out.bulkString(acl.databases().toRule());
        }
        out.bulkString("selectors");
        out.array(0);
    }

    private static void dryRun(Session session, Arguments arguments, ReplyWriter out) {
        var user = user(session, arguments.text(2));
        if (user == null) throw new CommandError("ERR User '" + arguments.text(2) + "' not found");
        var tried = arguments.from(3);
        var table = session.server().commands();
        var command = table.find(tried);
        if (command == null)
            throw new CommandError("ERR Command '" + tried.text(0) + "' not found");
        var invalid = table.refusal(command, tried);
        if (invalid != null) throw new CommandError(invalid);
        var refused = refusedPart(session, Access.of(user).ofRedis().in(session.database()),
                command, tried);
        if (refused == null) {
            out.ok();
        } else {
            out.bulkString("User " + arguments.text(2) + " has no permissions to " + refused);
        }
    }

    /// Returns what the user may not do; null if it may run the command.
    private static @Nullable String refusedPart(Session session, Access access,
            ServedCommand command, Arguments tried) {
        var whole = "run the '" + command.name() + "' command";
        if (command.name().equals("flushall") && !session.allowsFlush()
                || command.name().equals("flushdb") && !session.allowsFlushdb())
            return whole;
        var denial = command.denial(access, session, tried);
        if (denial == null) return null;
        var refused = command.permissions().refusalOf(denial, access, tried);
        return switch (refused.kind()) {
            case COMMAND -> whole;
            case DATABASE -> "access the database";
            case CHANNEL -> "access the '" + refused.name() + "' channel";
            case KEY -> "access the '" + refused.name() + "' key";
        };
    }

    // Changing users.

    private static void deleteUsers(RespRequest request) {
        var names = new HashSet<>(texts(request.arguments(), 2));
        if (names.contains(User.DEFAULT))
            throw new CommandError("ERR The 'default' user cannot be removed");
        if (request.session().server().security().settings() == null) {
            request.answer(out -> out.integer(0));
            return;
        }
        var deleted = new AtomicInteger();
        change(request, before -> {
            var after = before;
            for (var user : before.users())
                if (names.contains(user.name())) after = after.without(user.name());
            deleted.set(before.users().size() - after.users().size());
            return after;
        }, out -> out.integer(deleted.get()));
    }

    private static void change(RespRequest request, UnaryOperator<SecuritySettings> change,
            RespRequest.Reply success) {
        SettingsChange.make(request.session().auth().store(), RespRequest.TIMEOUT, change,
                request.caller(outcome -> request.answerChange(outcome, success)));
    }

    private static void setUser(RespRequest request) {
        var settings = request.session().server().security().settings();
        if (settings == null) {
            throw new CommandError("ERR this cluster has no users and no certificates yet;"
                    + " `bell secure` creates them");
        }
        var setting = new SetUser(request);
        if (setting.name.matches("(?s).*[\\s\\x00].*"))
            throw new CommandError("ERR Usernames can't contain spaces or null characters");
        if (setting.digests.size() > HASHED_MAX)
            throw new CommandError("ERR a command has at most " + HASHED_MAX + " passwords");
        try {
            var _ = setting.applyTo(settings);
        } catch (IllegalArgumentException refused) {
            throw new CommandError("ERR " + refused.getMessage());
        }
        setting.hashNext();
    }

    /// Hashes the passwords of one `ACL SETUSER` one after the other, and then changes the user.
    private static final class SetUser {
        private final RespRequest request;
        private final String name;
        private final List<String> rules;
        private final List<String> digests;
        private final Map<String, PasswordHash> hashes = new HashMap<>();

        SetUser(RespRequest request) {
            this.request = request;
            this.name = request.arguments().text(2);
            this.rules = texts(request.arguments(), 3);
            this.digests = rules.stream().map(AclChange::digest).filter(Objects::nonNull).distinct()
                    .toList();
        }

        SecuritySettings applyTo(SecuritySettings settings) {
            var server = request.session().server();
            var user = new AclChange(server.commands().complete(), settings, name).apply(rules,
                    hashes);
            return settings.withUser(user);
        }

        void hashNext() {
            if (hashes.size() == digests.size()) {
                change(request, this::applyTo, ReplyWriter::ok);
                return;
            }
            var digest = digests.get(hashes.size());
            boolean started = request.session().server().security().hash(name, digest, hash -> {
                hashes.put(digest, hash);
                hashNext();
            });
            if (!started) {
                request.answer(out -> out
                        .error("TRYAGAIN too many passwords are being checked; nothing happened"));
            }
        }
    }
}
