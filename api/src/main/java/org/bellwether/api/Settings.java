package org.bellwether.api;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The settings of a cluster. They are in its tables, so all nodes and all backups have them.
///
/// @param values by the [word][Setting#word] of each setting that differs from its default, and the
///               [notes][#note]
public record Settings(SortedMap<String, String> values) {
    /// The settings of a new cluster.
    public static final Settings DEFAULT = new Settings(new TreeMap<>());
    /// The name of the note of an unfinished import. While it exists, no key expires or is evicted, and
    /// only a [NoteEdit] changes keys, unless it begins with [#RANGE].
    public static final String IMPORT = "import";
    /// The name of the note with the revision, as etcd counts, that a client has last compacted. While it
    /// exists, later changes stay in their history beyond [Setting#HISTORY_SECONDS].
    public static final String COMPACTION = "etcd-compacted";

    /// Begins the note of an import that concerns only some keys.
    public static final String RANGE = "range ";
    private static final String NOTE = "@";
    private static final String IMPORT_NOTE = NOTE + IMPORT;

    public Settings {
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /// Returns the value of a setting.
    public String get(Setting setting) {
        return values.getOrDefault(setting.word(), setting.defaultValue());
    }

    /// Returns the value of a setting that is a number.
    public long number(Setting setting) {
        return Long.parseLong(get(setting));
    }

    /// Whether a setting has the value `yes`.
    public boolean isOn(Setting setting) {
        return get(setting).equals("yes");
    }

    /// Returns the value of a setting that is a list.
    public List<String> list(Setting setting) {
        return Setting.words(get(setting)).stream().distinct().toList();
    }

    /// Returns a text that the cluster keeps for one of its own tasks; empty if there is none. A
    /// [NoteEdit] changes it.
    public String note(String name) {
        return values.getOrDefault(NOTE + name, "");
    }

    /// Returns these settings with another note.
    ///
    /// @param value empty to remove it
    public Settings withNote(String name, String value) {
        var next = new TreeMap<>(values);
        next.compute(NOTE + name, (_, _) -> value.isEmpty() ? null : value);
        return new Settings(next);
    }

    /// Whether a note [#IMPORT] holds all keys.
    public boolean isImporting() {
        var note = values.isEmpty() ? null : values.get(IMPORT_NOTE);
        return note != null && !note.startsWith(RANGE);
    }

    /// Whether both are equal but for their notes, and both import or neither does.
    public boolean actsLike(Settings other) {
        if (equals(other)) return true;
        return isImporting() == other.isImporting()
                && Stream.of(Setting.values()).allMatch(each -> get(each).equals(other.get(each)));
    }

    /// Returns these settings after a change.
    public Settings with(SettingsEdit edit) {
        var next = new TreeMap<>(values);
        edit.values().forEach((setting, value) -> next.compute(setting.word(),
                (_, _) -> isImplied(setting, value) ? null : value));
        return new Settings(next);
    }

    /// The default of `redeliver-auto` depends on the cluster's version, so each choice is stored.
    private static boolean isImplied(Setting setting, String value) {
        return value.equals(setting.defaultValue()) && setting != Setting.REDELIVER_AUTO;
    }
}
