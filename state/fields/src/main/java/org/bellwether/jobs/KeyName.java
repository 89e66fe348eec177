package org.bellwether.jobs;

import java.util.List;
import java.util.regex.Pattern;

/// A name in the table of [LibraryQueue].
///
/// @param parts the texts between its stars
record KeyName(List<String> parts) {
    /// A number, a UUID or a hash between colons.
    private static final Pattern RECORD_ID = Pattern
            .compile("(^|:)([0-9]+|[0-9a-fA-F-]{16,})(:|$)");

    KeyName(String pattern) {
        this(List.of(pattern.split("\\*", -1)));
    }

    /// Whether the key has this name, after a namespace at most.
    boolean matches(String key) {
        int start = startIn(key);
        return start == 0 || (start > 0 && !RECORD_ID.matcher(key).region(0, start).find());
    }

    /// Returns where the first text of this name begins in the key; -1 if the key does not match.
    int startIn(String key) {
        if (!key.endsWith(parts.getLast())) return -1;
        boolean beginsAnywhere = parts.getFirst().isEmpty();
        int first = beginsAnywhere ? 1 : 0;
        var text = parts.get(first);
        for (int at = key.indexOf(text); at >= 0; at = key.indexOf(text, at + 1)) {
            if ((beginsAnywhere || at == 0 || key.charAt(at - 1) == ':')
                    && hasRest(key, first + 1, at + text.length()))
                return at;
        }
        return -1;
    }

    private boolean hasRest(String key, int part, int from) {
        if (part == parts.size()) return from == key.length();
        int at = key.indexOf(parts.get(part), from);
        return at >= 0 && (part == parts.size() - 1
                || hasRest(key, part + 1, at + parts.get(part).length()));
    }
}
