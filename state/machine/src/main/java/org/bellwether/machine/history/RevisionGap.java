package org.bellwether.machine.history;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;
import org.bellwether.api.Settings;
import org.jspecify.annotations.Nullable;

/// The revisions between two others, which a restore or a recovery has skipped. A client that names
/// one has seen writes that are lost, so it must read again, as after a compaction.
public record RevisionGap(Revision kept, Revision resumed) {
    private static final String NOTE = "revision-gaps";
    /// With more gaps, the two oldest become one.
    private static final int GAPS_MAX = 8;

    /// Returns the gaps of a cluster, oldest first.
    public static List<RevisionGap> allIn(Settings settings) {
        var note = settings.note(NOTE);
        if (note.isEmpty()) return List.of();
        var gaps = new ArrayList<RevisionGap>();
        for (var line : note.split("\n", -1)) {
            var ends = line.split(" ", 2);
            gaps.add(new RevisionGap(new Revision(Long.parseLong(ends[0])),
                    new Revision(Long.parseLong(ends[1]))));
        }
        return gaps;
    }

    /// Returns null unless the revision is in a gap.
    public static @Nullable Refusal refusalOf(Revision revision, Settings settings) {
        for (var gap : allIn(settings)) {
            if (gap.kept.compareTo(revision) < 0 && revision.compareTo(gap.resumed) < 0)
                return new Refusal.Compacted(gap.resumed);
        }
        return null;
    }

    public Settings addTo(Settings settings) {
        var gaps = new ArrayList<>(allIn(settings));
        gaps.add(this);
        if (gaps.size() > GAPS_MAX)
            gaps.addFirst(new RevisionGap(gaps.removeFirst().kept, gaps.removeFirst().resumed));
        return settings.withNote(NOTE, gaps.stream().map(gap -> gap.kept + " " + gap.resumed)
                .collect(Collectors.joining("\n")));
    }
}
