package org.bellwether.api;

import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/// The value of a [Setting] that lists quotas: words of the form `NAME=SIZE`.
final class QuotaList {
    /// Most entries of the log write the settings to the tables again.
    private static final int CHARS_MAX = 8 * 1024;

    private QuotaList() {}

    static String ofDatabases(String text) {
        return normalize(text, "2=1gb", name -> Setting.number(name, 0, Limits.DATABASES - 1));
    }

    static String ofPrefixes(String text) {
        return normalize(text, "bull:=5gb", name -> {
            var prefix = PrefixList.normalize(name);
            if (!PrefixList.isAmbiguous(prefix)) return prefix;
            throw new IllegalArgumentException("'" + Bytes.utf8(name) + "' is ambiguous: separate"
                    + " quotas by plain spaces, without commas, quotes, brackets or variables");
        });
    }

    private static String normalize(String text, String example, UnaryOperator<String> checked) {
        var sizes = new TreeMap<String, String>();
        for (var word : Setting.words(text)) {
            int at = word.lastIndexOf('=');
            if (at < 1) {
                throw new IllegalArgumentException("'" + Bytes.utf8(word)
                        + "' is no quota: write each like " + example + ", separated by spaces");
            }
            var name = checked.apply(word.substring(0, at));
            if (sizes.put(name, Setting.size(word.substring(at + 1))) != null)
                throw new IllegalArgumentException("'" + name + "' has two quotas");
        }
        var stored = sizes.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue())
                .collect(Collectors.joining(" "));
        if (stored.length() <= CHARS_MAX) return stored;
        throw new IllegalArgumentException(
                "the quotas have at most " + CHARS_MAX + " characters together");
    }
}
