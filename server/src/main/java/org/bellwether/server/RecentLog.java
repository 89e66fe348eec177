package org.bellwether.server;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the latest log messages in memory, for bug reports. Thread-safe.
public final class RecentLog {
    static final int CHARS_MAX = 512 * 1024;
    static final int MESSAGE_CHARS_MAX = 16 * 1024;
    private static final RecentLog OF_PROCESS = new RecentLog();

    private final Share debug = new Share();
    private final Share others = new Share();
    private long count;

    private record Message(long number, String text) {}

    private static final class Share {
        final Deque<Message> messages = new ArrayDeque<>();
        int chars;
    }

    RecentLog() {}

    /// Loggers belong to the process, so its nodes share this buffer. It stays empty in a program
    /// that embeds a node, because that program has its own logging backend.
    public static RecentLog ofProcess() {
        return OF_PROCESS;
    }

    /// Adds a message, and drops the oldest ones that no longer fit. Half of the space is safe from
    /// debug messages, which would otherwise push out every warning.
    public synchronized void add(String message, boolean isDebug) {
        var kept = message.length() > MESSAGE_CHARS_MAX
                ? message.substring(0, MESSAGE_CHARS_MAX) + "..."
                : message;
        var share = isDebug ? debug : others;
        share.messages.addLast(new Message(count++, kept));
        share.chars += kept.length();
        while (debug.chars + others.chars > CHARS_MAX) {
            var larger = debug.chars > others.chars ? debug : others;
            larger.chars -= larger.messages.removeFirst().text.length();
        }
    }

    /// Returns the messages in the text format, oldest first, without a final line break. A stack
    /// trace is part of its message.
    public synchronized List<String> lines() {
        return Stream.concat(debug.messages.stream(), others.messages.stream())
                .sorted(Comparator.comparingLong(Message::number)).map(Message::text).toList();
    }
}
