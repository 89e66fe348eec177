package org.bellwether.resp.statistics;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.redis.toolkit.Arguments;

/// The latest slow commands, the newest first.
public final class SlowLog {
    private static final int ARGUMENTS_MAX = 32;
    private static final int ARGUMENT_BYTES_MAX = 128;
    private static final int BYTES_MAX = 4 * 1024 * 1024;
    /// Memory of an entry, and again of each argument, beside the text.
    private static final int OBJECT_BYTES = 64;
    /// On an overloaded node every command is slow. After this many entries in one second, only
    /// commands enter that are slower than all of them.
    private static final int PER_SECOND_MAX = 500;

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long thresholdMicros = -1;
    private long lengthMax;
    private long nextId;
    private long bytes;
    private int inThisSecond;
    private long slowestInThisSecond;

    /// @param client its address
    /// @param user   empty if the client has none
    public record Entry(long id, long epochSeconds, long micros, List<String> arguments,
            String client, String clientName, String user) {
        long bytes() {
            return OBJECT_BYTES + client.length() + clientName.length()
                    + arguments.stream().mapToLong(each -> OBJECT_BYTES + each.length()).sum();
        }
    }

    public void configure(Settings settings) {
        thresholdMicros = settings.number(Setting.SLOWLOG_LOG_SLOWER_THAN);
        lengthMax = settings.number(Setting.SLOWLOG_MAX_LEN);
        trim();
    }

    /// Whether a command of this duration must be [added][#add].
    public boolean takes(long micros) {
        return micros >= thresholdMicros && thresholdMicros >= 0
                && (inThisSecond < PER_SECOND_MAX || micros > slowestInThisSecond);
    }

    public void add(long micros, Arguments arguments, String client, String clientName,
            String user) {
        inThisSecond++;
        slowestInThisSecond = Math.max(slowestInThisSecond, micros);
        entries.addFirst(new Entry(nextId++, Instant.now().getEpochSecond(), micros,
                ShownArguments.of(arguments, ARGUMENTS_MAX, ARGUMENT_BYTES_MAX), client,
                clientName, user));
        bytes += entries.getFirst().bytes();
        trim();
    }

    private void trim() {
        while (entries.size() > lengthMax || bytes > BYTES_MAX)
            bytes -= entries.removeLast().bytes();
    }

    public void onSecond() {
        inThisSecond = 0;
        slowestInThisSecond = 0;
    }

    public Collection<Entry> entries() {
        return Collections.unmodifiableCollection(entries);
    }

    /// Returns the number of all entries since the start of the node.
    public long total() {
        return nextId;
    }

    public void reset() {
        entries.clear();
        bytes = 0;
    }
}
