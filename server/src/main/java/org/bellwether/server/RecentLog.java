package org.bellwether.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Keeps the latest log messages in memory, for bug reports. Thread-safe.
public final class RecentLog {
    static final int CHARS_MAX = 512 * 1024;
    static final int MESSAGE_CHARS_MAX = 16 * 1024;
    private static final RecentLog OF_PROCESS = new RecentLog();

    private final Deque<String> messages = new ArrayDeque<>();
    private int chars;

    RecentLog() {}

    /// Loggers belong to the process, so its nodes share this buffer. It stays empty in a program
    /// that embeds a node, because that program has its own logging backend.
    public static RecentLog ofProcess() {
        return OF_PROCESS;
    }

    /// Adds a message, and drops the oldest ones that no longer fit.
    public synchronized void add(String message) {
        var kept = message.length() > MESSAGE_CHARS_MAX
                ? message.substring(0, MESSAGE_CHARS_MAX) + "..."
                : message;
        messages.addLast(kept);
        chars += kept.length();
        while (chars > CHARS_MAX)
            chars -= messages.removeFirst().length();
    }

    /// Returns the messages in the text format, oldest first, without a final line break. A stack
    /// trace is part of its message.
    public synchronized List<String> lines() {
        return List.copyOf(messages);
    }
}
