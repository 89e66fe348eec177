package org.bellwether.resp.pubsub;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bellwether.api.NodeId;
import org.bellwether.fields.FieldWriter;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.nodes.NodeNotices;
import org.bellwether.resp.nodes.NodeNotices.Topic;
import org.bellwether.resp.statistics.ShownArguments;
import org.jspecify.annotations.Nullable;

/// `MONITOR`: shows the commands of this node to the monitoring clients of all nodes. A node with such
/// a client renews its wish every second. Lines for a node whose link is busy are dropped.
public final class Monitors {
    private static final long LEASE_NANOS = Duration.ofSeconds(3).toNanos();
    private static final int ARGUMENTS_MAX = 128;
    private static final int ARGUMENT_BYTES_MAX = 1024;
    private static final int NOTICE_BYTES = 256 * 1024;

    private final NodeNotices notices;
    private final EventLoop loop;
    private final Set<PushConnection> clients = new LinkedHashSet<>();
    /// When each node with a monitoring client has last said so.
    private final Map<NodeId, Long> nodes = new HashMap<>();
    private @Nullable FieldWriter unsent;
    /// Volatile, because a slow script reads it on another thread.
    private volatile boolean isActive;

    public Monitors(NodeNotices notices, EventLoop loop) {
        this.notices = notices;
        this.loop = loop;
        notices.on(Topic.MONITORED, (_, in) -> {
            while (!in.isAtEnd())
                deliver(new String(in.bytes().array(), ISO_8859_1));
        });
    }

    /// Whether commands must be [shown][#show].
    public boolean isActive() {
        return isActive;
    }

    public boolean hasClients() {
        return !clients.isEmpty();
    }

    public boolean has(PushConnection client) {
        return isActive && clients.contains(client);
    }

    public void add(PushConnection client) {
        clients.add(client);
        isActive = true;
    }

    public void remove(PushConnection client) {
        clients.remove(client);
    }

    public void renew(NodeId node) {
        nodes.put(node, loop.ticker().nanoTime());
        isActive = true;
    }

    public void onSecond() {
        long now = loop.ticker().nanoTime();
        nodes.values().removeIf(renewed -> now - renewed > LEASE_NANOS);
        isActive = !clients.isEmpty() || !nodes.isEmpty();
    }

    /// @param source the client's address, or `lua`
    public void show(int database, String source, Arguments arguments) {
        var now = Instant.now();
        var micros = Integer.toString(1_000_000 + now.getNano() / 1_000).substring(1);
        var line = new StringBuilder().append(now.getEpochSecond()).append('.').append(micros)
                .append(" [").append(database).append(' ').append(source).append(']');
        for (var argument : ShownArguments.of(arguments, ARGUMENTS_MAX, ARGUMENT_BYTES_MAX))
            appendQuoted(line.append(' '), argument);
        var text = line.toString();
        deliver(text);
        if (nodes.isEmpty()) return;
        if (unsent == null) {
            unsent = Topic.MONITORED.begin();
            loop.execute(this::send);
        }
        if (unsent.bytes(text.getBytes(ISO_8859_1)).length() >= NOTICE_BYTES) send();
    }

    private static void appendQuoted(StringBuilder line, String argument) {
        line.append('"');
        for (int i = 0; i < argument.length(); i++) {
            char letter = argument.charAt(i);
            int escape = "\\\"\n\r\t\7\b".indexOf(letter);
            if (escape >= 0)
                line.append('\\').append("\\\"nrtab".charAt(escape));
            else if (letter < ' ' || letter > '~')
                line.append("\\x").append(HexFormat.of().toHexDigits((byte) letter));
            else
                line.append(letter);
        }
        line.append('"');
    }

    private void send() {
        var lines = unsent;
        unsent = null;
        if (lines != null) nodes.keySet().forEach(node -> notices.send(node, lines));
    }

    private void deliver(String line) {
        // A client that reads too slowly is closed, and leaves the set.
        for (var client : List.copyOf(clients))
            if (client.reserveMessage(line.length())) client.push(out -> out.simpleString(line));
    }
}
