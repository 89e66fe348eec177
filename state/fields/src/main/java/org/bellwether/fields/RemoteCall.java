package org.bellwether.fields;

import java.nio.ByteBuffer;
import org.bellwether.api.Ack;
import org.bellwether.api.Consistency;
import org.bellwether.api.NumberedWrite;
import org.jspecify.annotations.Nullable;

/// One read or write in a [RemoteRequest]. It stays encoded, so that a node can refuse a call that it
/// does not understand, and perform the others.
public sealed interface RemoteCall {
    /// Returns the read as [ReadCodec] encodes it, or the command as [CommandCodec] does.
    ByteBuffer encoded();

    /// Returns for how long the node may let the call wait.
    int timeoutMillis();

    record OfRead(ByteBuffer encoded, int timeoutMillis,
            Consistency consistency) implements RemoteCall {}

    /// @param encoded   empty to settle the number; see [NumberedWrite]
    /// @param numbering null for a command that can be repeated as it is
    record OfWrite(ByteBuffer encoded, int timeoutMillis, Ack ack,
            @Nullable Numbering numbering) implements RemoteCall {}

    /// The components of a [NumberedWrite] that the client chooses.
    ///
    /// @param slot below [#SLOTS_MAX]
    record Numbering(int slot, long number, long untilMillis) {
        /// Limit for the open writes of one client.
        public static final int SLOTS_MAX = 4_096;

        public Numbering {
            if (slot < 0 || slot >= SLOTS_MAX)
                throw new IllegalArgumentException("no slot has the number " + slot);
        }
    }
}
