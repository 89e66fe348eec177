package org.bellwether.transport;

/// The received bytes are not a valid message of this protocol version. The connection is closed, and the node
/// ignores the message.
public final class BadFrameException extends Exception {
    private final String reason;

    public BadFrameException(String reason) {
        super(reason);
        this.reason = reason;
    }

    BadFrameException(String reason, Throwable cause) {
        super(reason, cause);
        this.reason = reason;
    }

    public String reason() {
        return reason;
    }
}
