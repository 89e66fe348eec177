package org.bellwether.http.exchange;

import io.netty.handler.codec.http.HttpHeaders;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses a header field that is a list (RFC 9110 §5.6.1). Several lines mean the same as one
/// (§5.3), and empty elements are ignored.
public final class FieldList {
    private FieldList() {}

    /// Returns the elements without surrounding white space. Commas within quotes do not separate
    /// elements.
    ///
    /// @return null if the request does not have this field
    public static @Nullable List<String> of(HttpHeaders headers, CharSequence field) {
        if (!headers.contains(field)) return null;
        var elements = new ArrayList<String>();
        for (var line : headers.getAll(field))
            split(line, elements);
        return elements;
    }

    private static void split(String line, List<String> elements) {
        boolean quoted = false;
        int start = 0;
        for (int i = 0; i <= line.length(); i++) {
            char c = i < line.length() ? line.charAt(i) : ',';
            if (c == '"') quoted = !quoted;
            if (i == line.length() || c == ',' && !quoted) {
                var element = line.substring(start, i).strip();
                if (!element.isEmpty()) elements.add(element);
                start = i + 1;
            }
        }
    }
}
