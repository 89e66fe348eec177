package org.bellwether.api;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A setting of the whole cluster. Names and values are those of Redis's `CONFIG SET`.
public enum Setting {
    /// Entries in each node's `ACL LOG`.
    ACLLOG_MAX_LEN("128", text -> number(text, 0, 10_000)),
    /// Whether changes are kept for watches: `on`, `off`, or `auto` for the keys that a request needs.
    HISTORY("auto", text -> oneOf(List.of("auto", "on", "off"), text)),
    /// The prefixes of the keys whose changes may be kept; empty for all.
    HISTORY_PREFIXES("", Setting::prefixes),
    /// For how many seconds a change is kept.
    HISTORY_SECONDS("300", text -> number(text, 1, Integer.MAX_VALUE)),
    /// The limit for the bytes of one prefix's kept changes. All together may take four times as many.
    HISTORY_SIZE("67108864", text -> number(size(text), 1 << 20, Long.MAX_VALUE)),
    /// Milliseconds from which a command is an event for `LATENCY LATEST`; 0 for none.
    LATENCY_MONITOR_THRESHOLD("0", text -> number(text, 0, Integer.MAX_VALUE)),
    /// The limit for the stored bytes; 0 for none.
    MAXMEMORY("0", Setting::size),
    /// The databases whose keys may be evicted; empty for all.
    MAXMEMORY_DATABASES("", Setting::databases),
    /// Which keys are evicted first; see [#POLICIES].
    MAXMEMORY_POLICY("noeviction", Setting::policy),
    /// The prefixes of the keys that may be evicted; empty for all.
    MAXMEMORY_PREFIXES("", Setting::prefixes),
    /// How carefully keys are chosen for eviction.
    MAXMEMORY_SAMPLES("5", text -> number(text, 1, 64)),
    /// The letters of the keyspace notifications that are sent.
    NOTIFY_KEYSPACE_EVENTS("", Setting::eventClasses),
    /// The oldest server that must load what `SYNC` and `PSYNC` send; see [#RDB_FORMATS].
    RDB_FORMAT("redis-7.0", Setting::rdbFormat),
    /// The prefixes of the lists whose popped elements return if a node fails; empty for none.
    REDELIVER_PREFIXES("", Setting::prefixes),
    /// Microseconds from which a command enters the slow log; -1 for none.
    SLOWLOG_LOG_SLOWER_THAN("10000", text -> number(text, -1, Long.MAX_VALUE)),
    /// Entries in each node's slow log.
    SLOWLOG_MAX_LEN("128", text -> number(text, 0, Integer.MAX_VALUE)),
    /// Seconds after which an idle Redis client is disconnected; 0 for never.
    TIMEOUT("0", text -> number(text, 0, Integer.MAX_VALUE));

    /// The values of [#MAXMEMORY_POLICY].
    public static final List<String> POLICIES = List.of("volatile-lru", "volatile-lfu",
            "volatile-random", "volatile-ttl", "volatile-lrm", "allkeys-lru", "allkeys-lfu",
            "allkeys-random", "allkeys-lrm", "noeviction");
    /// The values of [#RDB_FORMAT].
    public static final List<String> RDB_FORMATS = List.of("redis-6.2", "redis-7.0", "redis-7.4",
            "valkey-9");
    /// The classes of events for which the letter `A` stands.
    public static final String EVENT_CLASSES = "g$lshzxetd";

    private static final String OTHER_EVENT_FLAGS = "nKEm";
    private static final int PREFIXES_CHARS_MAX = 1024;

    private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final String defaultValue;
    @SuppressWarnings("ImmutableEnumChecker") // The parsers have no state.
    private final UnaryOperator<String> parser;

    Setting(String defaultValue, UnaryOperator<String> parser) {
        this.defaultValue = defaultValue;
        this.parser = parser;
    }

    /// Returns the setting with this name, in any case; null if there is none.
    public static @Nullable Setting named(String word) {
        for (var setting : values())
            if (setting.word.equalsIgnoreCase(word)) return setting;
        return null;
    }

    /// Returns the name that users type, such as `maxmemory-policy`.
    public String word() {
        return word;
    }

    /// Returns the value in a new cluster.
    public String defaultValue() {
        return defaultValue;
    }

    /// Returns a value as it is stored and shown.
    ///
    /// @throws IllegalArgumentException if it is not valid, with Redis's reason
    public String parse(String text) {
        return parser.apply(text);
    }

    private static String number(String text, long min, long max) {
        if (!text.matches("0|-?[1-9][0-9]{0,18}"))
            throw new IllegalArgumentException("argument couldn't be parsed into an integer");
        var number = new BigInteger(text);
        if (number.bitLength() < Long.SIZE && number.longValue() >= min
                && number.longValue() <= max)
            return text;
        throw new IllegalArgumentException(
                "argument must be between " + min + " and " + max + " inclusive");
    }

    /// As in Redis, `1k` is 1,000 bytes and `1kb` is 1,024.
    private static String size(String text) {
        var parts = Pattern.compile("([0-9]{1,19})([kmgt]?)(b?)")
                .matcher(text.toLowerCase(Locale.ROOT));
        if (parts.matches()) {
            int power = parts.group(2).isEmpty() ? 0 : 1 + "kmgt".indexOf(parts.group(2));
            var bytes = BigInteger.valueOf(parts.group(3).isEmpty() ? 1000 : 1024).pow(power)
                    .multiply(new BigInteger(parts.group(1)));
            if (bytes.bitLength() < Long.SIZE) return bytes.toString();
        }
        throw new IllegalArgumentException("argument must be a memory value");
    }

    private static String policy(String text) {
        return oneOf(POLICIES, text);
    }

    private static String rdbFormat(String text) {
        return oneOf(RDB_FORMATS, text);
    }

    private static String oneOf(List<String> words, String text) {
        var word = text.toLowerCase(Locale.ROOT);
        if (words.contains(word)) return word;
        throw new IllegalArgumentException(
                "argument(s) must be one of the following: " + String.join(", ", words));
    }

    private static String databases(String text) {
        return words(text.replace(',', ' ')).stream()
                .map(word -> Integer.valueOf(number(word, 0, Limits.DATABASES - 1))).distinct()
                .sorted().map(String::valueOf).collect(Collectors.joining(" "));
    }

    private static String prefixes(String text) {
        if (text.length() > PREFIXES_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the prefixes have at most " + PREFIXES_CHARS_MAX + " characters together");
        }
        if (text.chars().anyMatch(each -> Character.isISOControl(each) || each == 0xFFFD))
            throw new IllegalArgumentException("a prefix is UTF-8 without control characters");
        var prefixes = words(text);
        if (prefixes.stream().anyMatch(prefix -> prefix.endsWith("*")))
            throw new IllegalArgumentException("a prefix is no pattern: leave out the *");
        return String.join(" ", new TreeSet<>(prefixes));
    }

    static List<String> words(String text) {
        return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty()).toList();
    }

    /// Returns the letters in the order in which Redis shows them.
    private static String eventClasses(String text) {
        var letters = text.replace("A", EVENT_CLASSES);
        var known = EVENT_CLASSES + OTHER_EVENT_FLAGS;
        if (!letters.chars().allMatch(each -> known.indexOf(each) >= 0)) {
            throw new IllegalArgumentException(
                    "Invalid event class character. Use 'Ag$lszhxetdmnKE'.");
        }
        return known.chars().filter(each -> letters.indexOf(each) >= 0)
                .mapToObj(Character::toString).collect(Collectors.joining())
                .replace(EVENT_CLASSES, "A");
    }
}
