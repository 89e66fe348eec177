package org.bellwether.tests.released;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// The names of the fields in a JSON value, such as `members.name`.
final class JsonFields {
    private JsonFields() {}

    /// Adds one line for each field, which begins with the prefix.
    static void add(String prefix, Object value, Set<String> lines) {
        switch (value) {
            case Map<?, ?> fields -> fields.forEach((name, field) -> {
                lines.add(prefix + name);
                if (field != null) add(prefix + name + ".", field, lines);
            });
            case List<?> list ->
                list.stream().filter(Objects::nonNull).forEach(each -> add(prefix, each, lines));
            default -> {
            }
        }
    }
}
