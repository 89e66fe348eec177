package org.bellwether.resp.statistics;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;

/// The latest requests and logins that were refused for lack of a permission, the newest first.
/// Repeated ones share an entry.
public final class AclLog {
    private static final long REPEAT_MILLIS = Duration.ofMinutes(1).toMillis();
    private static final int COMPARED_MAX = 10;
    private static final int TEXT_CHARS_MAX = 256;

    private final Deque<Entry> entries = new ArrayDeque<>();
    private final Map<String, Long> totals = new HashMap<>();
    private long lengthMax;
    private long nextId;

    /// @param reason  `command`, `key`, `channel` or `auth`
    /// @param context `toplevel`, `multi` or `lua`
    /// @param object  the name of what was refused
    public record Refused(String reason, String context, String object, String user) {
        public Refused {
            object = object.substring(0, Math.min(object.length(), TEXT_CHARS_MAX));
            user = user.substring(0, Math.min(user.length(), TEXT_CHARS_MAX));
        }
    }

    /// @param client its line of `CLIENT LIST`
    public record Entry(long id, Refused what, long count, long firstMillis, long lastMillis,
            String client) {}

    public void configure(Settings settings) {
        lengthMax = settings.number(Setting.ACLLOG_MAX_LEN);
        trim();
    }

    public void add(Refused what, String client) {
        totals.merge(what.reason, 1L, Long::sum);
        long now = System.currentTimeMillis();
        var earlier = entries.stream().limit(COMPARED_MAX)
                .filter(each -> each.what.equals(what) && now - each.lastMillis < REPEAT_MILLIS)
                .findFirst().orElse(null);
        if (earlier != null) entries.remove(earlier);
        entries.addFirst(earlier == null
                ? new Entry(nextId++, what, 1, now, now, client)
                : new Entry(earlier.id, what, earlier.count + 1, earlier.firstMillis, now, client));
        trim();
    }

    private void trim() {
        while (entries.size() > lengthMax)
            entries.removeLast();
    }

    public List<Entry> entries() {
        return List.copyOf(entries);
    }

    /// Returns the number of refusals for one reason since the start of the node.
    public long total(String reason) {
        return totals.getOrDefault(reason, 0L);
    }

    public void reset() {
        entries.clear();
    }
}
