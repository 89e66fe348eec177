package org.bellwether.resp.pubsub;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Access;
import org.bellwether.redis.glob.Glob;
import org.jspecify.annotations.Nullable;

/// The number of subscribers of each channel and each pattern, on all nodes together. A user counts
/// only those whose [Audience] meets its own.
public final class SubscriberCounts {
    private final Map<Bytes, Count> channels = new LinkedHashMap<>();
    private final Map<Bytes, CountedPattern> patterns = new LinkedHashMap<>();

    /// A channel or a pattern.
    ///
    /// @param text an encoded [AddressedName]
    record Name(Bytes text, boolean isPattern) {}

    private record CountedPattern(Glob glob, Count count) {}

    /// The subscribers of one name, as a linked list: most names have one audience.
    private record Count(Audience audience, int subscribers, @Nullable Count next) {
        /// Returns null if no subscriber is left.
        static @Nullable Count sum(@Nullable Count first, Audience audience, int more) {
            if (first == null) return new Count(audience, more, null);
            if (!first.audience.equals(audience))
                return new Count(first.audience, first.subscribers,
                        sum(first.next, audience, more));
            int left = first.subscribers + more;
            return left == 0 ? first.next : new Count(audience, left, first.next);
        }

        int meeting(Audience other) {
            return (audience.meets(other) ? subscribers : 0)
                    + (next == null ? 0 : next.meeting(other));
        }
    }

    /// @param subscribers negative for those that have left
    /// @param glob        null unless the caller has compiled the pattern already
    void add(Name name, @Nullable Glob glob, int subscribers) {
        if (subscribers == 0) return;
        var addressed = AddressedName.decode(name.text);
        var audience = addressed.audience();
        if (!name.isPattern) {
            channels.compute(addressed.name(),
                    (_, known) -> Count.sum(known, audience, subscribers));
            return;
        }
        patterns.compute(addressed.name(), (text, known) -> {
            var count = Count.sum(known == null ? null : known.count, audience, subscribers);
            if (count == null) return null;
            if (known != null) return new CountedPattern(known.glob, count);
            return new CountedPattern(
                    glob != null ? glob : Objects.requireNonNull(Glob.compile(text.array())),
                    count);
        });
    }

    /// Returns the number of deliveries of a message. A client that subscribes to the channel and to a
    /// matching pattern counts twice.
    ///
    /// @param encoded an [AddressedName]
    public int receivers(Bytes encoded) {
        var to = AddressedName.decode(encoded);
        int receivers = subscribers(to.name(), to.audience());
        if (ShardChannels.isMarked(to.name())) return receivers;
        for (var pattern : patterns.values()) {
            if (pattern.glob.matches(to.name().array()))
                receivers += pattern.count.meeting(to.audience());
        }
        return receivers;
    }

    /// Returns the number of subscribers to the channel itself, without patterns.
    public int subscribers(Bytes channel, Audience asker) {
        var count = channels.get(channel);
        return count == null ? 0 : count.meeting(asker);
    }

    /// Counts the patterns of all users.
    public int patternCount() {
        return patterns.size();
    }

    public long patternCount(Access asker) {
        return patterns.entrySet().stream().filter(
                each -> each.getValue().count.meeting(Audience.of(asker, each.getKey())) > 0)
                .count();
    }

    /// Returns the channels that have subscribers.
    public Stream<Bytes> channels(Access asker) {
        return channels.entrySet().stream()
                .filter(each -> each.getValue().meeting(Audience.of(asker, each.getKey())) > 0)
                .map(Map.Entry::getKey);
    }
}
