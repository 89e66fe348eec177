package org.bellwether.resp.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Keeps pushed messages between the replies of a connection, never inside one. A message that arrives while a reply is
/// written comes before it if the reply is still empty, otherwise after it.
public final class MessageOrder {
    private static final int BETWEEN_REPLIES = -1;

    private final RespWriter out;
    private int replyStart = BETWEEN_REPLIES;
    private final List<Consumer<RespWriter>> delayed = new ArrayList<>();

    public MessageOrder(RespWriter out) {
        this.out = out;
    }

    public void beginReply() {
        replyStart = out.pendingBytes();
    }

    /// @param mute whether the client has switched this reply off
    public void endReply(boolean mute) {
        if (mute) out.truncate(replyStart);
        replyStart = BETWEEN_REPLIES;
        if (delayed.isEmpty()) return;
        for (var message : delayed)
            message.accept(out);
        delayed.clear();
    }

    public void push(Consumer<RespWriter> message) {
        if (replyStart == BETWEEN_REPLIES) {
            message.accept(out);
        } else if (isReplyEmpty()) {
            writeAlways(message);
        } else {
            delayed.add(message);
        }
    }

    /// Writes a part of the current reply that is sent even if the client has switched replies off.
    public void writeAlways(Consumer<RespWriter> part) {
        boolean first = isReplyEmpty();
        part.accept(out);
        // A suppressed reply is truncated to its start, so the start moves behind this part.
        if (first) replyStart = out.pendingBytes();
    }

    private boolean isReplyEmpty() {
        return out.pendingBytes() == replyStart;
    }
}
