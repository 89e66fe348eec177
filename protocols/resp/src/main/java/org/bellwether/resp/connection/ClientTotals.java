package org.bellwether.resp.connection;

import java.util.concurrent.atomic.AtomicLong;

/// The totals of one connection, for `CLIENT LIST`.
final class ClientTotals {
    long commands;
    long receivedBytes;
    /// The loop of the socket sends some replies.
    final AtomicLong sentBytes = new AtomicLong();
}
