package org.bellwether.resp.collections;

import java.util.List;
import java.util.Locale;

/// The replies of Redis 7.0 that stay here, although Redis 8.8 has others.
final class ReleasedReplies {
    private ReleasedReplies() {}

    static boolean explain(List<String> request, Object theirs, Object ours) {
        var name = request.getFirst().toLowerCase(Locale.ROOT);
        // Texts of errors have changed, and which of several is reported.
        if (isError(theirs)) return isError(ours) || name.matches("bit(count|pos)|[hsz]scan");
        // Redis 8.8 skips spaces before a cursor.
        if (name.matches("[hsz]scan") && request.get(2).startsWith(" "))
            return ours.equals("-ERR invalid cursor");
        return name.equals("object") || withNumbers(theirs).equals(withNumbers(ours));
    }

    private static boolean isError(Object reply) {
        return reply instanceof String text && text.matches("(?s)-[A-Z].*");
    }

    /// Scores have 17 digits here.
    static Object withNumbers(Object reply) {
        if (reply instanceof List<?> list)
            return list.stream().map(ReleasedReplies::withNumbers).toList();
        return reply instanceof String text && text.matches(",?-?[0-9][0-9.]*(e[-+]?[0-9]+)?")
                ? Double.valueOf(text.replace(",", ""))
                : reply;
    }
}
