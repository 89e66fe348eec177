package org.bellwether.server.declared;

import java.util.EnumMap;
import java.util.List;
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
/// it. It never takes redelivery from a queue, gives it to a key that the file excludes, or makes a
/// further key evictable.
record DeclaredSettings(Declaration file) {
    /// Whether an upgrade has turned redelivery on against the file. Its `no` was the default
    /// before, and so is not stored. An ambiguous list holds it back here too.
    boolean losesToDefault(Settings current) {
        return file.valueOf(Setting.REDELIVER_AUTO).equals("no")
                && !current.values().containsKey(Setting.REDELIVER_AUTO.word())
                && changes(file.items(), current).containsKey(Setting.REDELIVER_AUTO);
    }

    /// @param managed the [items][Declaration#items] of this file and of the one before
    Map<Setting, String> changes(Set<String> managed, Settings current) {
        var changes = differences(managed, current);
        if (isAmbiguous(Setting.MAXMEMORY_PREFIXES, changes)) holdEviction(changes, current);
        if (isAmbiguous(Setting.REDELIVER_EXCLUDE, changes)) {
            changes.remove(Setting.REDELIVER_ALL);
            changes.remove(Setting.REDELIVER_AUTO);
            changes.remove(Setting.REDELIVER_PREFIXES);
        } else if (isAmbiguous(Setting.REDELIVER_PREFIXES, changes)) {
            changes.remove(Setting.REDELIVER_ALL, "no");
            changes.remove(Setting.REDELIVER_AUTO, "no");
            for (var list : List.of(Setting.REDELIVER_PREFIXES, Setting.REDELIVER_EXCLUDE)) {
                changes.computeIfPresent(list,
                        (_, value) -> withPlainPrefixes(current.get(list), value));
            }
        }
        changes.keySet().removeIf(setting -> isAmbiguous(setting, changes));
        return changes;
    }

    /// Returns the items of the settings that [#changes] holds back. They stay managed, so one that
    /// has left the file still returns to its default later.
    List<String> heldItems(Set<String> managed, Settings current) {
        var held = differences(managed, current);
        changes(managed, current).forEach(held::remove);
        return held.keySet().stream().map(Declaration::itemOf).toList();
    }

    private Map<Setting, String> differences(Set<String> managed, Settings current) {
        var differences = new EnumMap<Setting, String>(Setting.class);
        for (var setting : Setting.values()) {
            if (managed.contains(Declaration.itemOf(setting))
                    && !file.valueOf(setting).equals(current.get(setting)))
                differences.put(setting, file.valueOf(setting));
        }
        return differences;
    }

    /// Returns why settings of the file are not applied, or null.
    @Nullable
    String problem() {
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

    private static String withPlainPrefixes(String current, String declared) {
        var prefixes = new StringBuilder(current);
        for (var word : declared.split(" ", -1)) {
            if (Setting.REDELIVER_PREFIXES.problemWith(word) == null)
                prefixes.append(' ').append(word);
        }
        return prefixes.toString();
    }
}
