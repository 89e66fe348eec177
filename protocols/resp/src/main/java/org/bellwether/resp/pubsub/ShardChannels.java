package org.bellwether.resp.pubsub;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.bellwether.api.Bytes;
import org.bellwether.redis.toolkit.CommandError;

/// The channels of `SSUBSCRIBE` and `SPUBLISH`. They have names of their own, and no patterns match
/// them. Inside the cluster they are channels whose names begin with eight bytes that no text has.
public final class ShardChannels {
    private static final Bytes MARK = Bytes.wrap(HexFormat.of().parseHex("ffff4257539c1ee7"));

    private ShardChannels() {}

    public static Bytes marked(Bytes name) {
        return Bytes.wrap(ByteBuffer.allocate(MARK.length() + name.length()).put(MARK.array())
                .put(name.array()).array());
    }

    public static boolean isMarked(Bytes channel) {
        return channel.startsWith(MARK);
    }

    /// Returns the name by which clients know a channel of either kind.
    public static Bytes nameOf(Bytes channel) {
        return isMarked(channel)
                ? Bytes.wrap(Arrays.copyOfRange(channel.array(), MARK.length(), channel.length()))
                : channel;
    }

    /// Returns the name of an ordinary channel, or a pattern.
    ///
    /// @throws CommandError if it would be taken for a shard channel or an [AddressedName]
    public static Bytes unmarked(Bytes name) {
        if (isMarked(name) || AddressedName.isReserved(name))
            throw new CommandError("ERR the first bytes of this channel are reserved");
        return name;
    }
}
