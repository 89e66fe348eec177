package org.bellwether.server.resp.pubsub;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.redis.glob.Glob;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.jspecify.annotations.Nullable;

/// The subscriptions of one connection. Messages are written between its replies. In RESP2 a message looks like a reply,
/// so a RESP2 client with subscriptions can send few other commands.
public final class Subscriptions implements Channels.Subscriber {
    /// Memory of one slot of a hash table, which never shrinks.
    private static final long SLOT_BYTES = 8;

    private final Channels all;
    private final PushConnection connection;
    private final int nameBytesMax;
    private final Set<Bytes> channels = new LinkedHashSet<>();
    private final Map<Bytes, Glob> patterns = new LinkedHashMap<>();
    /// Memory of the names and of the compiled patterns.
    private long bytes;
    private int largestCount;

    /// @param nameBytesMax limit for one channel or pattern
    public Subscriptions(Channels all, PushConnection connection, int nameBytesMax) {
        this.all = all;
        this.connection = connection;
        this.nameBytesMax = nameBytesMax;
    }

    public boolean isEmpty() {
        return channels.isEmpty() && patterns.isEmpty();
    }

    public int channelCount() {
        return channels.size();
    }

    public int patternCount() {
        return patterns.size();
    }

    private int count() {
        return channels.size() + patterns.size();
    }

    /// Memory of the subscriptions, here and in [Channels], in bytes.
    public long heldBytes() {
        return bytes + (long) Limits.RESP_SUBSCRIPTION_BYTES * count()
                + SLOT_BYTES * largestCount;
    }

    /// Subscribes to all of the channels, or to none.
    ///
    /// @throws CommandError if a limit would be exceeded
    public void subscribe(List<Bytes> names, ReplyWriter out) {
        var added = without(names, channels);
        requireRoom(added.size(), bytesOf(added));
        for (var channel : names) {
            if (channels.add(all.subscribe(channel, this))) bytes += channel.length();
            confirm("subscribe", channel, out);
        }
        largestCount = Math.max(largestCount, count());
    }

    public void unsubscribe(Bytes channel, ReplyWriter out) {
        all.unsubscribe(channel, this);
        if (channels.remove(channel)) bytes -= channel.length();
        confirm("unsubscribe", channel, out);
    }

    /// Subscribes to all of the patterns, or to none.
    ///
    /// @throws CommandError if a limit would be exceeded
    public void subscribePatterns(List<Bytes> texts, ReplyWriter out) {
        var added = compile(without(texts, patterns.keySet()));
        for (var pattern : texts) {
            var glob = added.get(pattern);
            if (glob != null && !patterns.containsKey(pattern)) {
                patterns.put(all.subscribePattern(pattern, glob, this), glob);
                bytes += bytesOf(pattern, glob);
            }
            confirm("psubscribe", pattern, out);
        }
        largestCount = Math.max(largestCount, count());
    }

    /// Checks the limits before each step, so that a refused command costs little.
    private Map<Bytes, Glob> compile(Set<Bytes> texts) {
        long nameBytes = bytesOf(texts);
        requireRoom(texts.size(), nameBytes);
        var compiled = new LinkedHashMap<Bytes, Glob>();
        long tableBytes = 0;
        for (var text : texts) {
            var glob = all.compile(text);
            compiled.put(text, glob);
            tableBytes += glob.tableBytes();
            requireRoom(texts.size(), nameBytes + tableBytes);
        }
        all.requireRoom(compiled);
        return compiled;
    }

    private static long bytesOf(Bytes pattern, Glob glob) {
        return (long) pattern.length() + glob.tableBytes();
    }

    public void unsubscribePattern(Bytes pattern, ReplyWriter out) {
        all.unsubscribePattern(pattern, this);
        var glob = patterns.remove(pattern);
        if (glob != null) bytes -= bytesOf(pattern, glob);
        confirm("punsubscribe", pattern, out);
    }

    /// Confirms each channel, or replies once if there is none.
    public void unsubscribeAll(ReplyWriter out) {
        if (channels.isEmpty()) confirm("unsubscribe", null, out);
        for (var channel : List.copyOf(channels))
            unsubscribe(channel, out);
    }

    /// Confirms each pattern, or replies once if there is none.
    public void unsubscribeAllPatterns(ReplyWriter out) {
        if (patterns.isEmpty()) confirm("punsubscribe", null, out);
        for (var pattern : List.copyOf(patterns.keySet()))
            unsubscribePattern(pattern, out);
    }

    /// Ends all subscriptions without confirmations, when the connection closes or is reset.
    public void end() {
        channels.forEach(channel -> all.unsubscribe(channel, this));
        patterns.keySet().forEach(pattern -> all.unsubscribePattern(pattern, this));
        channels.clear();
        patterns.clear();
        bytes = 0;
    }

    private static Set<Bytes> without(List<Bytes> names, Set<Bytes> known) {
        var rest = new LinkedHashSet<>(names);
        rest.removeAll(known);
        return rest;
    }

    private long bytesOf(Set<Bytes> names) {
        long total = 0;
        for (var name : names) {
            if (name.length() > nameBytesMax) {
                throw new CommandError("ERR channel of " + name.length()
                        + " bytes is over the limit of " + nameBytesMax);
            }
            total += name.length();
        }
        return total;
    }

    private void requireRoom(int more, long moreBytes) {
        if (more == 0) return;
        if (count() + more > Limits.RESP_SUBSCRIPTIONS_MAX) {
            throw new CommandError("ERR a connection listens to at most "
                    + Limits.RESP_SUBSCRIPTIONS_MAX + " channels and patterns");
        }
        if (bytes + moreBytes > Limits.RESP_SUBSCRIPTION_BYTES_MAX) {
            throw new CommandError("ERR a connection listens to channels and patterns of at most "
                    + Limits.RESP_SUBSCRIPTION_BYTES_MAX + " bytes together");
        }
    }

    private void confirm(String what, @Nullable Bytes name, ReplyWriter out) {
        connection.writeAlways(_ -> {
            out.push(3);
            out.bulkString(what);
            if (name == null) {
                out.nullBulkString();
            } else {
                out.bulkString(name);
            }
            out.integer(count());
        });
    }

    @Override
    public void receive(@Nullable Bytes pattern, Bytes channel, Bytes message) {
        if (!ChannelRights.mayReceive(connection.login().access(), channel, message)) return;
        if (!connection.reserveMessage((long) channel.length() + message.length())) return;
        connection.push(out -> {
            out.push(pattern == null ? 3 : 4);
            out.bulkString(pattern == null ? "message" : "pmessage");
            if (pattern != null) out.bulkString(pattern);
            out.bulkString(channel);
            out.bulkString(message);
        });
    }

    @Override
    public void fail(Throwable cause) {
        connection.fail(cause);
    }
}
