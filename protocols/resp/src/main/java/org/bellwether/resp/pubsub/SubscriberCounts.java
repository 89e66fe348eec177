package org.bellwether.resp.pubsub;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.redis.glob.Glob;
import org.jspecify.annotations.Nullable;

/// The number of subscribers of each channel and each pattern, on all nodes together.
public final class SubscriberCounts {
    private final Map<Bytes, Integer> channels = new LinkedHashMap<>();
    private final Map<Bytes, CountedPattern> patterns = new LinkedHashMap<>();

    /// A channel or a pattern.
    record Name(Bytes text, boolean isPattern) {}

    private record CountedPattern(Glob glob, int subscribers) {}

    /// @param subscribers negative for those that have left
    /// @param glob        null unless the caller has compiled the pattern already
    void add(Name name, @Nullable Glob glob, int subscribers) {
        if (subscribers == 0) return;
        if (!name.isPattern) {
            if (channels.merge(name.text, subscribers, Integer::sum) == 0)
                channels.remove(name.text);
            return;
        }
        patterns.compute(name.text, (text, known) -> {
            if (known == null) {
                return new CountedPattern(
                        glob != null ? glob : Objects.requireNonNull(Glob.compile(text.array())),
                        subscribers);
            }
            int left = known.subscribers + subscribers;
            return left == 0 ? null : new CountedPattern(known.glob, left);
        });
    }

    /// Returns the number of deliveries of a message. A client that subscribes to the channel and to a
    /// matching pattern counts twice.
    public int receivers(Bytes channel) {
        int receivers = subscribers(channel);
        if (ShardChannels.isMarked(channel)) return receivers;
        for (var pattern : patterns.values())
            if (pattern.glob.matches(channel.array())) receivers += pattern.subscribers;
        return receivers;
    }

    /// Returns the number of subscribers to the channel itself, without patterns.
    public int subscribers(Bytes channel) {
        return channels.getOrDefault(channel, 0);
    }

    public int patternCount() {
        return patterns.size();
    }

    /// Returns the channels that have subscribers.
    public Collection<Bytes> channels() {
        return Collections.unmodifiableSet(channels.keySet());
    }
}
