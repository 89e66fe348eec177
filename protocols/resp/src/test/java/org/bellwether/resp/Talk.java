package org.bellwether.resp;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Two clients that take turns and send one command after the other to a real Redis and to a node. Some conversations have
/// a third client that subscribes to channels and keyspace events.
final class Talk {
    private static final int COMMANDS = 32;
    private static final int LISTENED_EVERY = 5;
    /// One conversation in so many has a subscriber.
    private static final int HEARD_EVERY = 4;
    private static final int MORE_KEYS_MAX = 30;
    private static final int SCANS_MAX = 10_000;

    private final SplittableRandom random;
    private final RedisWords words;
    private final int protocol;

    private final List<RespPair> speakers;
    private final RespPair listener;
    private final boolean heard;
    private final List<String> said = new ArrayList<>();

    Talk(long seed, int protocol, List<RespPair> speakers, RespPair listener) {
        this.random = new SplittableRandom(seed);
        this.words = new RedisWords(random);
        this.protocol = protocol;

        this.speakers = speakers;
        this.listener = listener;
        this.heard = seed % HEARD_EVERY == 0;
    }

    /// @return null if all replies are equal; else the conversation up to the difference
    @Nullable
    String hold() throws Exception {
        begin();
        for (int i = 0; i < COMMANDS; i++) {
            var client = speakers.get(random.nextInt(10) < 7 ? 0 : 1);
            var difference = step(client);
            if (difference == null && heard && i % LISTENED_EVERY == LISTENED_EVERY - 1)
                difference = compareHeard();
            if (difference != null) {
                return difference.isEmpty() ? null : String.join("\n", said) + difference;
            }
        }
        return null;
    }

    private void begin() throws Exception {
        // Discards messages of the previous conversation.
        for (var client : List.of(listener.theirs, listener.ours)) {
            client.send("RESET");
            while (!client.read().equals("+RESET")) {
                // an old message
            }
        }
        listener.say(List.of("HELLO", Integer.toString(protocol)));
        var lines = List.of("RESET", "HELLO " + protocol, "FLUSHALL",
                "CONFIG SET notify-keyspace-events " + (heard ? "KEA" : "K"));
        for (var line : lines) {
            var command = List.of(line.split(" "));
            for (var client : speakers)
                client.heard(command, client.say(command).ours(), speakers);
        }
    }

    /// @return null if the replies are equal; an empty text for a known difference after which no comparison is possible
    private @Nullable String step(RespPair client) throws IOException {
        int choice = random.nextInt(300);
        if (client.isTransacting() || choice > 20) {
            return compare(client, words.command(client.isTransacting()));
        }
        return switch (choice) {
            case 0 -> walk(client);
            case 1, 2, 3 -> vanish(client);
            case 4, 5, 6 -> draw(client);
            case 7, 8, 9 -> compare(client, words.session(false));
            default -> heard ? listen() : compare(client, words.command(false));
        };
    }

    private @Nullable String listen() throws IOException {
        var difference = compareHeard();
        return difference == null ? compare(listener, words.listening()) : difference;
    }

    private @Nullable String compare(RespPair client, List<String> command) throws IOException {
        var replies = say(client, command);
        if (Likeness.alike(command, client.queued(), replies.theirs(), replies.ours())) {
            client.heard(command, replies.ours(), speakers);
            return null;
        }
        return client.hasAbortedInDoubt(command, replies) ? "" : difference(replies);
    }

    private static String difference(RespPair.Replies replies) {
        return "\nRedis: " + shown(replies.theirs()) + "\n here: " + shown(replies.ours());
    }

    static String shown(Object reply) {
        var text = String.valueOf(reply);
        return text.length() < 500 ? text : text.substring(0, 500) + "… of " + text.length();
    }

    private RespPair.Replies say(RespPair client, List<String> command) throws IOException {
        said.add(client.name + ": " + shown(command));
        return client.say(command);
    }

    /// Compares the keys that `SCAN` returns in pages.
    private @Nullable String walk(RespPair client) throws IOException {
        var more = new ArrayList<>(List.of("mset"));
        for (int i = 1 + random.nextInt(MORE_KEYS_MAX); i > 0; i--)
            more.addAll(List.of("more:" + i, "x"));
        var difference = compare(client, more);
        if (difference != null) return difference;
        var options = new ArrayList<>(List.of("count", Integer.toString(1 + random.nextInt(7))));
        if (random.nextBoolean())
            options.addAll(List.of("match", random.nextBoolean() ? "*:?" : "*"));
        if (random.nextInt(3) == 0) options.addAll(List.of("type", "string"));
        said.add(client.name + ": scan … " + options);
        var replies = new RespPair.Replies(walk(client.theirs, options),
                walk(client.ours, options));
        return replies.theirs().equals(replies.ours()) ? null : difference(replies);
    }

    private static Set<Object> walk(RespClient client, List<String> options) throws IOException {
        var keys = new HashSet<>();
        var cursor = "0";
        for (int i = 0; i < SCANS_MAX; i++) {
            var command = new ArrayList<>(List.of("scan", cursor));
            command.addAll(options);
            var page = (List<?>) client.send(command.toArray(String[]::new)).read();
            keys.addAll((List<?>) page.get(1));
            cursor = (String) page.getFirst();
            if (cursor.equals("0")) return keys;
        }
        throw new AssertionError("a scan does not end");
    }

    /// Lets a key expire on both servers.
    private @Nullable String vanish(RespPair client) throws IOException {
        var key = words.key();
        var difference = compare(client, words.fleeting(key));
        if (difference != null) return difference;
        var exists = List.of("exists", key);
        long start = System.nanoTime();
        while (true) {
            var replies = say(client, exists);
            if (replies.equals(new RespPair.Replies(0L, 0L))) break;
            if (System.nanoTime() - start > RealNode.HANG.toNanos()) return difference(replies);
            said.removeLast();
        }
        said.removeLast();
        // By now, the subscriber has received the event.
        return compare(client, exists);
    }

    /// `RANDOMKEY` must return an existing key.
    private @Nullable String draw(RespPair client) throws IOException {
        var replies = say(client, List.of("randomkey"));
        boolean none = "null".equals(replies.theirs());
        if (none || "null".equals(replies.ours()))
            return replies.theirs().equals(replies.ours()) ? null : difference(replies);
        for (var drawn : List.of(replies.theirs(), replies.ours())) {
            var exists = say(client, List.of("exists", (String) drawn));
            if (!exists.equals(new RespPair.Replies(1L, 1L))) return difference(replies);
        }
        return null;
    }

    // The subscriber.

    /// All messages so far arrive before the reply. The order is random if several subscriptions match one message.
    private @Nullable String compareHeard() throws IOException {
        var marker = "heard " + said.size();
        var theirs = heardUntil(listener.theirs.send("PING", marker), marker);
        var ours = heardUntil(listener.ours.send("PING", marker), marker);
        return theirs.equals(ours) ? null : difference(new RespPair.Replies(theirs, ours));
    }

    private static List<String> heardUntil(RespClient client, String marker) throws IOException {
        var heard = new ArrayList<String>();
        for (var next = client.read(); !isMarker(next, marker); next = client.read())
            heard.add(String.valueOf(next));
        heard.sort(null);
        return heard;
    }

    private static boolean isMarker(Object reply, String marker) {
        return reply.equals(marker) || reply.equals(List.of("pong", marker));
    }
}
