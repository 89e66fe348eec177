package org.bellwether.resp;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Compares a reply with that of Redis. Random parts, times, and the differences listed in `docs/redis-compatibility.md` are
/// ignored, but only for the commands that have them.
final class Likeness {
    /// The longest time between the two replies to a command.
    private static final long LATE_MILLIS_MAX = 2_000;
    private static final Set<Object> ENCODINGS = Set.of("raw", "embstr", "int");
    /// The fields of `CLIENT LIST` that do not depend on the process.
    private static final List<String> CLIENT_FIELDS = List.of("name", "db", "sub", "psub", "cmd",
            "user", "resp");

    private Likeness() {}

    /// @param queued the queued commands, for the reply to `EXEC`
    static boolean alike(List<String> command, List<List<String>> queued, Object theirs,
            Object ours) {
        if (!isNamed(command, "exec") || !(theirs instanceof List<?> many)
                || !(ours instanceof List<?> others)) {
            return alike(command, theirs, ours);
        }
        if (many.size() != others.size() || many.size() != queued.size()) return false;
        for (int i = 0; i < many.size(); i++) {
            if (!alike(queued.get(i), many.get(i), others.get(i))) return false;
        }
        return true;
    }

    private static boolean isNamed(List<String> command, String name) {
        return command.getFirst().equalsIgnoreCase(name);
    }

    private static boolean alike(List<String> command, Object theirs, Object ours) {
        if (theirs.equals(ours)) return true;
        var second = command.size() > 1 ? command.get(1).toLowerCase(Locale.ROOT) : "";
        return switch (command.getFirst().toLowerCase(Locale.ROOT)) {
            // Both clocks advance between the replies.
            case "pttl", "pexpiretime" -> near(theirs, ours, LATE_MILLIS_MAX);
            case "ttl", "expiretime" -> near(theirs, ours, LATE_MILLIS_MAX / 1_000);
            case "keys", "scan" -> asSet(theirs).equals(asSet(ours));
            // In Redis the encoding depends on how the value was created; a node replies as after `SET`.
            case "object" -> switch (second) {
                case "encoding" -> ENCODINGS.contains(theirs) && ENCODINGS.contains(ours);
                case "refcount", "idletime" -> theirs instanceof Long && ours instanceof Long;
                default -> false;
            };
            case "memory" -> isPositive(theirs) && isPositive(ours);
            case "client" -> switch (second) {
                case "id" -> isPositive(theirs) && isPositive(ours);
                case "info" -> fields(theirs).equals(fields(ours));
                default -> false;
            };
            case "pubsub" -> second.equals("channels") && asSet(theirs).equals(asSet(ours));
            case "hello" -> greeting(theirs).equals(greeting(ours));
            default -> false;
        };
    }

    private static boolean near(Object theirs, Object ours, long most) {
        return isPositive(theirs) && isPositive(ours)
                && Math.abs((Long) theirs - (Long) ours) <= most;
    }

    private static boolean isPositive(Object reply) {
        return reply instanceof Long number && number > 0;
    }

    private static Object asSet(Object reply) {
        if (!(reply instanceof List<?> list)) return reply;
        var set = new HashSet<Object>();
        for (var each : list)
            set.add(asSet(each));
        return set;
    }

    private static List<String> fields(Object reply) {
        var line = new ArrayList<>(Arrays.asList(String.valueOf(reply).strip().split(" ")));
        line.removeIf(field -> !CLIENT_FIELDS.contains(field.split("=", 2)[0]));
        line.sort(null);
        return line;
    }

    /// Removes the connection id and the version, which differ.
    private static Object greeting(Object reply) {
        if (!(reply instanceof List<?> list)) return reply;
        var known = new ArrayList<Object>(list);
        for (var name : List.of("id", "version")) {
            int at = known.indexOf(name);
            if (at >= 0 && at + 1 < known.size()) known.remove(at + 1);
        }
        return known;
    }
}
