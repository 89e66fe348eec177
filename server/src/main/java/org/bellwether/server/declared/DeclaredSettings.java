package org.bellwether.server.declared;

import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.jspecify.annotations.Nullable;

/// Decides which settings a cluster file changes.
///
/// An ambiguous list of prefixes leaves the rest of the file valid, because earlier releases accept
/// it. Such a list takes redelivery from no queue, and makes no further key evictable.
final class DeclaredSettings {
    private DeclaredSettings() {}

    /// @param managed the [items][Declaration#items] of this file and of the one before
    static Map<Setting, String> changes(Declaration wanted, Set<String> managed, Settings current) {
        var changes = new EnumMap<Setting, String>(Setting.class);
        for (var setting : Setting.values()) {
            var value = wanted.settings().getOrDefault(setting, setting.defaultValue());
            if (managed.contains(Declaration.itemOf(setting))
                    && !value.equals(current.get(setting)))
                changes.put(setting, value);
        }
        if (isAmbiguous(Setting.MAXMEMORY_PREFIXES, changes)) holdEviction(changes, current);
        if (isAmbiguous(Setting.REDELIVER_PREFIXES, changes)) {
            changes.computeIfPresent(Setting.REDELIVER_PREFIXES,
                    (setting, value) -> withPlainPrefixes(current.get(setting), value));
        }
        changes.keySet().removeIf(setting -> isAmbiguous(setting, changes));
        return changes;
    }

    /// Returns why settings of the file are not applied, or null.
    static @Nullable String problem(Declaration file) {
        var problems = Stream.of(Setting.values())
                .filter(setting -> isAmbiguous(setting, file.settings()))
                .map(setting -> setting.word() + ": " + problem(setting, file.settings()))
                .collect(Collectors.joining(". "));
        return problems.isEmpty() ? null : problems + ". The valid entries are applied";
    }

    private static @Nullable String problem(Setting setting, Map<Setting, String> values) {
        var value = values.get(setting);
        return value == null ? null : setting.problemWith(value);
    }

    private static boolean isAmbiguous(Setting setting, Map<Setting, String> values) {
        return problem(setting, values) != null;
    }

    /// Without their prefixes, the other settings for eviction could apply to all keys.
    private static void holdEviction(Map<Setting, String> changes, Settings current) {
        var policy = Setting.MAXMEMORY_POLICY;
        if ("noeviction".equals(changes.get(policy))) return;
        changes.remove(policy);
        if (current.get(policy).equals("noeviction")) return;
        changes.remove(Setting.MAXMEMORY);
        changes.remove(Setting.MAXMEMORY_DATABASES);
    }

    private static String withPlainPrefixes(String current, String ambiguous) {
        var prefixes = new StringBuilder(current);
        for (var word : ambiguous.split(" ", -1)) {
            if (Setting.REDELIVER_PREFIXES.problemWith(word) == null)
                prefixes.append(' ').append(word);
        }
        return prefixes.toString();
    }
}
