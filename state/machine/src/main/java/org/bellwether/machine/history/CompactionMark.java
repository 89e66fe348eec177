package org.bellwether.machine.history;

import org.bellwether.api.Settings;

/// The last compaction by a client.
///
/// @param heldFrom changes from this revision on wait for the next compaction
/// @param millis   the elapsed time at which the histories first saw it
public record CompactionMark(long heldFrom, long millis) {
    public static final CompactionMark NONE = new CompactionMark(Long.MAX_VALUE, 0);

    /// Returns this mark, unless the settings have another compaction.
    public CompactionMark updated(Settings settings, long nowMillis) {
        var note = settings.note(Settings.COMPACTION);
        if (note.isEmpty()) return NONE;
        try {
            long revision = Math.max(2, Long.parseLong(note)) - 1;
            return revision == heldFrom ? this : new CompactionMark(revision, nowMillis);
        } catch (NumberFormatException noRevision) {
            return NONE;
        }
    }
}
