package org.bellwether.api;

import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A setting of the whole cluster. Names and values are those of Redis's `CONFIG SET`.
/// The comments of the constants are also the text of `docs/reference/settings.md`.
public enum Setting {
    /// Maximum number of entries in each node's `ACL LOG`.
    ACLLOG_MAX_LEN(Effect.AT_ONCE, "128", text -> number(text, 0, 10_000)),
    /// Whether a user with access to all keys may run `CONFIG GET`,
    /// `CONFIG SET notify-keyspace-events`, `SLOWLOG GET`, `SLOWLOG LEN` and `SCRIPT FLUSH`:
    /// `yes` or `no`.
    ALLOW_APP_CONFIG(Effect.AT_COMMIT, "no", Setting::yesOrNo),
    /// Whether a user with write access to all keys of a database may run `FLUSHDB` there: `yes` or `no`. A node with
    /// `--resp-flush` always allows it.
    ALLOW_FLUSHDB(Effect.AT_COMMIT, "no", Setting::yesOrNo),
    /// Whether the password of `bell redis-server` may run `CONFIG SET` for the settings that
    /// `redis.conf` may set: `yes` or `no`. A cluster that this command creates has `yes`.
    ALLOW_REDIS_CONF(Effect.AT_COMMIT, "no", Setting::yesOrNo),
    /// Whether changes are recorded for watches and for reads at past revisions: `on`, `off`, or
    /// `auto` to record only the keys that a request needs.
    HISTORY(Effect.AT_ONCE, "auto", text -> oneOf(List.of("auto", "on", "off"), text)),
    /// Key prefixes whose changes may be recorded, separated by spaces; empty for all keys.
    HISTORY_PREFIXES(Effect.AT_ONCE, "", PrefixList::normalize),
    /// Retention of recorded changes, in seconds.
    HISTORY_SECONDS(Effect.AT_ONCE, "300", text -> number(text, 1, Integer.MAX_VALUE)),
    /// Size limit for the history of one prefix, in bytes or like `64mb`. All histories together
    /// may use four times as much.
    HISTORY_SIZE(Effect.AT_ONCE, "67108864",
            text -> number(size(text), 1 << 20, Long.MAX_VALUE)),
    /// Commands that take at least this many milliseconds appear in `LATENCY LATEST`; 0 disables
    /// it.
    LATENCY_MONITOR_THRESHOLD(Effect.AT_ONCE, "0", text -> number(text, 0, Integer.MAX_VALUE)),
    /// Size limit for the stored data, in bytes or like `2gb`; 0 for no limit. To limit a node's
    /// RAM, use its option `--memory-limit`.
    MAXMEMORY(Effect.AT_COMMIT, "0", Setting::size),
    /// Numbers of the databases whose keys may be evicted; empty for all databases.
    MAXMEMORY_DATABASES(Effect.AT_COMMIT, "", Setting::databases),
    /// Eviction policy when `maxmemory` is reached: one of [#POLICIES].
    MAXMEMORY_POLICY(Effect.AT_COMMIT, "noeviction", Setting::policy),
    /// Key prefixes that may be evicted, separated by spaces; empty for all keys.
    MAXMEMORY_PREFIXES(Effect.AT_COMMIT, "", PrefixList::normalize),
    /// Sample size for eviction, 1 to 64. Larger samples are more accurate, and use more CPU.
    MAXMEMORY_SAMPLES(Effect.AT_COMMIT, "5", text -> number(text, 1, 64)),
    /// Keyspace notifications to publish, with the same letters as in Redis; empty for none.
    NOTIFY_KEYSPACE_EVENTS(Effect.AT_ONCE, "", Setting::eventClasses),
    /// Size limits for databases, such as `2=1gb 3=500mb`. With the limit 0, the size is only
    /// measured.
    QUOTA_DATABASES(Effect.AT_COMMIT, "", QuotaList::ofDatabases),
    /// Size limits for key prefixes, such as `bull:=5gb cache:=1gb`. Each covers all databases.
    QUOTA_PREFIXES(Effect.AT_COMMIT, "", QuotaList::ofPrefixes),
    /// The oldest server that must load the snapshots sent to `redis-cli --rdb` and to Redis
    /// replicas: one of [#RDB_FORMATS]. With the default, `redis-cli --rdb` gets `redis-7.4` if hash
    /// fields have TTLs.
    RDB_FORMAT(Effect.AT_ONCE, "redis-7.0", Setting::rdbFormat),
    /// Whether pops from all lists and sorted sets are redelivered if a node fails, also if they
    /// hold no jobs: `yes` or `no`.
    REDELIVER_ALL(Effect.AT_COMMIT, "no", Setting::yesOrNo),
    /// Whether the jobs of known libraries, and blocking pops from lists, are redelivered if a node
    /// fails: `yes` or `no`.
    REDELIVER_AUTO(Effect.AT_COMMIT, "yes", Setting::yesOrNo),
    /// Key prefixes that never get redelivery, separated by spaces. They override the other
    /// settings for redelivery.
    REDELIVER_EXCLUDE(Effect.AT_COMMIT, "", PrefixList::normalize),
    /// Key prefixes of the queues that get redelivery without `redeliver-all`, separated by spaces;
    /// empty for none.
    REDELIVER_PREFIXES(Effect.AT_COMMIT, "", PrefixList::normalize),
    /// Commands that take at least this many microseconds enter the slow log; -1 disables it.
    SLOWLOG_LOG_SLOWER_THAN(Effect.AT_ONCE, "10000", text -> number(text, -1, Long.MAX_VALUE)),
    /// Maximum number of entries in each node's slow log, which also holds at most 4 MiB.
    SLOWLOG_MAX_LEN(Effect.AT_ONCE, "128", text -> number(text, 0, Integer.MAX_VALUE)),
    /// Seconds after which an idle Redis client is disconnected; 0 disables the timeout.
    TIMEOUT(Effect.AT_ONCE, "0", text -> number(text, 0, Integer.MAX_VALUE));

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

    private final String word = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final Effect effect;
    private final String defaultValue;
    @SuppressWarnings("ImmutableEnumChecker") // The parsers have no state.
    private final UnaryOperator<String> parser;

    /// The earliest moment at which a node may use a new value.
    private enum Effect {
        AT_ONCE, AT_COMMIT
    }

    Setting(Effect effect, String defaultValue, UnaryOperator<String> parser) {
        this.effect = effect;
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

    /// Whether a new value takes effect only when it is committed, because the leader enforces it.
    /// `CONFIG SET` cannot change such a setting inside a transaction.
    public boolean needsCommit() {
        return effect == Effect.AT_COMMIT;
    }

    /// Returns the value in a new cluster.
    public String defaultValue() {
        return defaultValue;
    }

    /// Returns a value as it is stored and shown. A prefix that looks like the punctuation of a
    /// list, such as `a,b`, is valid only if it is written twice in a row.
    ///
    /// @throws IllegalArgumentException if it is not valid, with Redis's reason
    public String parse(String text) {
        var value = normalize(text);
        if (this == HISTORY_PREFIXES || this == MAXMEMORY_PREFIXES || this == REDELIVER_PREFIXES
                || this == REDELIVER_EXCLUDE)
            PrefixList.requireUnambiguous(value);
        return value;
    }

    /// Returns why [#parse] refuses a text, or null. An earlier release may have stored such a text.
    public @Nullable String problemWith(String text) {
        try {
            var _ = parse(text);
            return null;
        } catch (IllegalArgumentException invalid) {
            return invalid.getMessage();
        }
    }

    /// Like [#parse], but accepts ambiguous prefixes.
    String normalize(String text) {
        return parser.apply(text);
    }

    static String number(String text, long min, long max) {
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
    static String size(String text) {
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

    private static String yesOrNo(String text) {
        return oneOf(List.of("yes", "no"), text);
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
