package org.bellwether.resp.session;

import java.util.concurrent.atomic.AtomicLong;

/// The totals of one connection, for `CLIENT LIST`.
public final class ClientTotals {
    public long commands;
    public long receivedBytes;
    /// The loop of the socket sends some replies.
    public final AtomicLong sentBytes = new AtomicLong();
}
