package org.bellwether.resp.session;

/// Which commands of a client get a reply, as `CLIENT REPLY` sets it.
public final class ReplyMode {
    /// Set by `CLIENT REPLY ON` and `OFF`.
    private boolean replies = true;
    /// Set by `CLIENT REPLY SKIP`; the next command turns it into `skips`.
    private boolean skipsNext;
    private boolean skips;

    /// @param replies whether this command and the following ones are answered
    public void setEnabled(boolean replies) {
        this.replies = replies;
        skips = false;
        skipsNext = false;
    }

    public void skipNext() {
        skipsNext = true;
    }

    /// Called before a command starts.
    public void onCommand() {
        skips = skipsNext;
        skipsNext = false;
    }

    /// Whether the reply to the current command is dropped.
    public boolean isMute() {
        return !replies || skips;
    }

    /// Whether all following commands are answered.
    public boolean answersAll() {
        return replies && !skipsNext;
    }
}
