package org.bellwether.resp.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.bellwether.resp.RealNode;
import org.bellwether.resp.RealRedis;
import org.bellwether.resp.RespClient;
import org.bellwether.resp.collections.DocumentedCommand.Parameter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Sends one family of commands to a real Redis and to a node. Replies and keyspace events must be the same. Commands and
/// options come from Redis's `COMMAND DOCS`, and each of them must succeed at least once; some requests are corrupt on purpose.
///
/// `-Dbellwether.differential.sequences=N` sets the number of conversations, `-Dbellwether.differential.seed=S` the seed.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
abstract class CollectionDifferential {

    private static final int SEQUENCES = Integer.getInteger("bellwether.differential.sequences", 0);
    private static final long SEED = Long.getLong("bellwether.differential.seed", 1);
    private static final int SEQUENCES_MIN = 20;
    /// More conversations follow until everything has succeeded once.
    private static final int SEQUENCES_MAX = 400;
    private static final int COMMANDS = 50;
    private static final int DIFFERENCES_MAX = 4;
    static final List<String> KEYS = List.of("k1", "k1", "k1", "k2", "k2", "k3");
    private static final List<String> ODD_WORDS = List.of("", "x", "-1", "0", "1.5", "+1", " 1",
            "nan", "inf", "(", "9223372036854775808");
    private static final List<String> ON_ANY_KEY = List.of("TYPE %s", "EXISTS %s", "DEL %s",
            "OBJECT ENCODING %s", "RENAME %s k3", "COPY %s k2 REPLACE", "EXPIRE %s %d",
            "PERSIST %s", "SET k3 text", "GET %s", "MGET %s k2", "DBSIZE");

    /// Whether the test compares the node with Redis 8.8. Otherwise it is Redis 7.4.
    boolean isRecent;
    /// Clients of Redis and of the node, for further tests of the subclass.
    RespClient theirs;
    RespClient ours;
    RandomGenerator random = new SplittableRandom(SEED);

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private RespClient theirEvents;
    private RespClient ourEvents;
    private List<DocumentedCommand> commands = List.of();
    private final Set<String> neverSucceeded = new TreeSet<>();
    private final List<String> said = new ArrayList<>();

    // Methods for subclasses to override.

    /// Whether the command belongs to this family.
    abstract boolean includes(DocumentedCommand command);

    /// Returns requests that fill the empty database before a conversation; words are separated by spaces.
    abstract List<String> setUp();

    /// Returns a value for a parameter.
    ///
    /// @param command see [DocumentedCommand#name]
    String value(String command, Parameter parameter) {
        return switch (parameter.type()) {
            case "key" -> oneOf(KEYS);
            case "integer" -> Integer.toString(random.nextInt(-3, 6));
            case "double" ->
                oneOf(List.of("0", "1", "2", "-1", "1.5", "0.1", "1e3", "inf", "-inf"));
            case "pattern" -> oneOf(List.of("*", "a*", "[a-c]", "?", "z"));
            default -> oneOf(List.of("a", "b", "c", "d", "1", "2", "-7", "", "a".repeat(70)));
        };
    }

    /// Returns the request to send instead, for example to leave out a known difference; null to skip it.
    @Nullable
    List<String> adjusted(List<String> request) {
        return request;
    }

    /// Whether two replies that are not equal differ only by chance, time, an undefined order or a documented difference.
    boolean areAlike(List<String> request, Object theirReply, Object ourReply) throws IOException {
        return false;
    }

    /// Whether the states may differ after this request, such as after `SPOP`. Then the conversation ends.
    boolean endsConversation(List<String> request) {
        return false;
    }

    // Tools for subclasses.

    <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /// Sends a request to Redis alone.
    Object askRedis(String... request) {
        try {
            return theirs.call(request);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /// Returns a reply with its elements sorted in groups of this size. Other replies than arrays stay as they are.
    static Object sorted(Object reply, int groupSize) {
        if (!(reply instanceof List<?> list)) return reply;
        // The word for the type of a map comes first.
        int first = list.size() % groupSize;
        var groups = new ArrayList<String>();
        for (int i = first; i < list.size(); i += groupSize)
            groups.add(list.subList(i, i + groupSize).toString());
        groups.sort(null);
        return List.of(list.subList(0, first), groups);
    }

    /// Empties Redis and the node, and chooses the protocol.
    void reset(int protocol) throws IOException {
        for (var client : List.of(theirs, ours)) {
            client.say("RESET");
            client.say("HELLO " + protocol);
            client.say("FLUSHALL");
        }
        skipEvents();
    }

    /// Forgets the events and the requests so far.
    void skipEvents() throws IOException {
        events(theirs, theirEvents);
        events(ours, ourEvents);
        said.clear();
    }

    /// Sends a request to both, and asserts that the replies and the events are the same.
    void assertSame(String... request) throws IOException {
        assertNull(compare(List.of(request)));
    }

    // The test.

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        var redis = open(
                new RealRedis(dir, isRecent ? RealRedis.version8() : RealRedis.version7()));
        var node = open(new RealNode());
        theirs = open(redis.connect());
        ours = open(node.connect());
        theirEvents = open(redis.connect());
        ourEvents = open(node.connect());
        for (var listener : List.of(theirEvents, ourEvents)) {
            listener.say("CONFIG SET notify-keyspace-events EA");
            listener.say("PSUBSCRIBE *");
        }
        commands = DocumentedCommand.all(theirs).stream().filter(this::includes)
                .filter(command -> !command.name().endsWith("|help")).toList();
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterAll
    void stop() throws Exception {
        for (var resource : opened)
            resource.close();
    }

    @Test
    void everyCommandAndOptionRepliesAsInRedis() throws IOException {
        compareAll();
    }

    void compareAll() throws IOException {
        assertFalse(commands.isEmpty());
        for (var command : commands) {
            neverSucceeded.add(command.name());
            command.tokens().forEach(token -> neverSucceeded.add(command.name() + " " + token));
        }
        var differences = new ArrayList<String>();
        for (int i = 0; differences.size() < DIFFERENCES_MAX && (i < Math.max(SEQUENCES,
                SEQUENCES_MIN) || !neverSucceeded.isEmpty() && i < SEQUENCES_MAX); i++) {
            var difference = converse(SEED + i);
            if (difference != null) differences.add("seed " + (SEED + i) + "\n" + difference);
        }
        assertTrue(differences.isEmpty(), () -> String.join("\n\n", differences));
        assertEquals(Set.of(), neverSucceeded, "commands and options that never succeeded");
    }

    /// @return null if all is the same; else the conversation up to the difference
    private @Nullable String converse(long seed) throws IOException {
        random = new SplittableRandom(seed);
        reset(2 + (int) (seed & 1));
        for (var line : setUp()) {
            var difference = compare(List.of(line.split(" ", -1)));
            if (difference != null) return difference;
        }
        for (int i = 0; i < COMMANDS; i++) {
            var request = adjusted(nextRequest());
            if (request == null) continue;
            var difference = compare(request);
            if (difference != null || endsConversation(request)) return difference;
        }
        return null;
    }

    private List<String> nextRequest() {
        if (random.nextInt(10) == 0)
            return List.of(oneOf(ON_ANY_KEY).replace("%s", oneOf(KEYS))
                    // The same expiry time again is no event here.
                    .replace("%d", Integer.toString(1_000 * said.size() + 1_000)).split(" ", -1));
        var open = commands.stream().filter(command -> neverSucceeded.stream()
                .anyMatch(each -> (each + " ").startsWith(command.name() + " "))).toList();
        var command = oneOf(open.isEmpty() || random.nextBoolean() ? commands : open);
        var request = command.sample(random, this::value);
        int names = command.nameWords().size();
        if (random.nextInt(8) == 0 && request.size() > names) {
            int at = random.nextInt(names, request.size());
            switch (random.nextInt(3)) {
                case 0 -> request.remove(at);
                case 1 -> request.set(at, oneOf(ODD_WORDS));
                default -> request.add(request.get(at));
            }
        }
        return request;
    }

    private @Nullable String compare(List<String> request) throws IOException {
        var ourReply = ask(ours, request);

        var theirReply = ask(theirs, request);
        said.add(String.join(" ", request) + "  =>  " + theirReply);
        if (!theirReply.equals(ourReply) && !areAlike(request, theirReply, ourReply)
                && !isOtherError(request, theirReply, ourReply))
            return difference(theirReply, ourReply);
        if (!isError(theirReply)) noteSuccess(request);
        var theirNews = events(theirs, theirEvents);
        var ourNews = events(ours, ourEvents);
        return theirNews.equals(ourNews)
                || isRecent && sorted(theirNews, 1).equals(sorted(ourNews, 1))
                        ? null
                        : difference(theirNews, ourNews);
    }

    /// Errors are those of the version that has a command's whole syntax. Other versions have other
    /// texts, or report another of several mistakes.
    private boolean isOtherError(List<String> request, Object theirReply, Object ourReply) {
        return isError(theirReply) && isError(ourReply)
                && isRecent != request.getFirst().matches("hp?expire(at)?");
    }

    static boolean isError(Object reply) {
        return reply instanceof String text && text.matches("(?s)-[A-Z].*");
    }

    /// Sends a request that could block inside a transaction, where it does not.
    private static Object ask(RespClient client, List<String> request) throws IOException {
        var words = request.toArray(String[]::new);
        if (!request.getFirst().matches("(?i)b[lrz].*|xread.*")) return client.call(words);
        client.send("MULTI").send(words).send("EXEC").read();
        var queued = client.read();
        var executed = client.read();
        if (executed instanceof List<?> replies) return replies.getFirst();
        return queued.equals("+QUEUED") ? executed : queued;
    }

    private void noteSuccess(List<String> request) {
        var first = request.getFirst();
        for (var name : List.of(first,
                first + "|" + request.get(Math.min(1, request.size() - 1)))) {
            neverSucceeded.remove(name);
            request.forEach(word -> neverSucceeded.remove(name + " " + word));
        }
    }

    /// Returns the events since the last call.
    private static List<Object> events(RespClient client, RespClient listener) throws IOException {
        client.say("PUBLISH end end");
        var events = new ArrayList<Object>();
        while (listener.read() instanceof List<?> message && !message.get(2).equals("end"))
            events.add(List.copyOf(message.subList(2, 4)));
        return events;
    }

    private String difference(Object theirPart, Object ourPart) {
        return String.join("\n", said) + "\nRedis: " + theirPart + "\n here: " + ourPart;
    }
}
