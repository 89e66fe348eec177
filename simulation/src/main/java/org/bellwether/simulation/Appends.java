package org.bellwether.simulation;

import org.bellwether.raft.Message;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// Recognizes and shortens the messages that carry entries.
final class Appends {
    private Appends() {}

    static boolean isAppend(PeerMessage message) {
        return message instanceof PeerMessage.Consensus(Message.Append _);
    }

    static boolean isAck(PeerMessage message) {
        return message instanceof PeerMessage.Consensus(Message.AppendAck _);
    }

    /// Removes the entries from this index on; returns null if the message begins with that entry.
    static @Nullable PeerMessage withoutEntriesFrom(long end, PeerMessage message) {
        if (!(message instanceof PeerMessage.Consensus(Message.Append append))) return message;
        if (append.previous().index() == end - 1) return null;
        return new PeerMessage.Consensus(new Message.Append(append.term(), append.previous(),
                append.entries().stream().filter(entry -> entry.index() < end).toList(),
                append.commitIndex()));
    }
}
