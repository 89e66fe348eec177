package org.bellwether.machine.history;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Feed;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Refusal;
import org.bellwether.api.Revision;
import org.bellwether.fields.FeedFields;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.ItemFields;
import org.bellwether.storage.Stamp;

/// One feed, as its row stores it (ADR 27).
///
/// It needs a resync while its position is before `goneThrough`. So the consumer is told again and
/// again, until it has acknowledged a later position, and may crash while it reloads its keys.
///
/// @param id          names its rows
/// @param isDeleted   a deleted feed keeps its row until its pages are gone
/// @param goneThrough changes of this revision or of older ones may be missing
public record FeedState(int id, FeedEdit.Create definition, boolean isDeleted,
        HistoryPosition acknowledged, Revision goneThrough, FeedBacklog backlog) {
    public static final Refusal FORBIDDEN = new Refusal.Forbidden(
            "this user may not read all keys of this feed");

    public static FeedState read(int id, FieldReader in) {
        return new FeedState(id,
                new FeedEdit.Create(in.text(), FeedFields.readPrefixes(in), in.i64()), in.bool(),
                ItemFields.readPosition(in), in.revision(), FeedBacklog.read(in));
    }

    public FieldWriter encode() {
        var out = new FieldWriter(256).text(name());
        FeedFields.writePrefixes(out, definition.prefixes()).i64(definition.bytesMax())
                .bool(isDeleted);
        return backlog.write(ItemFields.write(out, acknowledged).i64(goneThrough.number()));
    }

    public String name() {
        return definition.name();
    }

    public boolean selects(Bytes key) {
        for (var prefix : definition.prefixes())
            if (key.startsWith(prefix)) return !isDeleted;
        return false;
    }

    /// Whether it keeps a change of a key at a revision that is not over yet.
    public boolean records(Bytes key, Revision at) {
        return at.compareTo(goneThrough) > 0 && selects(key);
    }

    /// Whether all of its keys have one of these prefixes.
    public boolean isWithin(List<Bytes> prefixes) {
        return definition.prefixes().stream()
                .allMatch(own -> prefixes.stream().anyMatch(own::startsWith));
    }

    /// Whether changes after a position may be missing.
    public boolean hasLostAfter(HistoryPosition position) {
        return position.compareTo(HistoryPosition.after(goneThrough)) < 0;
    }

    /// Whether a change at this position belongs into the backlog.
    public boolean wants(HistoryPosition position) {
        return position.compareTo(acknowledged.max(HistoryPosition.after(goneThrough))) > 0;
    }

    public Feed describe(Stamp now) {
        long lagMillis = backlog.isEmpty() ? 0 : now.elapsedMillis() - backlog.oldestMillis();
        return new Feed(name(), definition.prefixes(), definition.bytesMax(), acknowledged,
                hasLostAfter(acknowledged), backlog.end().changes() - backlog.start().changes(),
                backlog.bytes(), Duration.ofMillis(Math.max(0, lagMillis)));
    }

    // Changes. They are rules of version 11.

    public FeedState with(FeedBacklog next) {
        return new FeedState(id, definition, isDeleted, acknowledged, goneThrough, next);
    }

    public FeedState redefined(FeedEdit.Create next) {
        return new FeedState(id, next, isDeleted, acknowledged, goneThrough, backlog);
    }

    public FeedState acknowledging(HistoryPosition position, FeedBacklog rest) {
        return new FeedState(id, definition, isDeleted, position, goneThrough, rest);
    }

    public FeedState deleted() {
        return new FeedState(id, definition, true, acknowledged, goneThrough, backlog.emptied());
    }

    /// Drops the backlog. A consumer that has read all of it misses nothing.
    public FeedState givenUp() {
        return backlog.isEmpty() ? this : losing(backlog.newest());
    }

    /// Returns the feed after changes up to a revision were not recorded.
    public FeedState losing(Revision through) {
        if (through.compareTo(goneThrough) <= 0) return this;
        return new FeedState(id, definition, isDeleted, acknowledged,
                Collections.max(List.of(through, backlog.newest())), backlog.emptied());
    }
}
