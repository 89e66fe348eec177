package org.bellwether.machine.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.UnaryOperator;
import org.bellwether.api.Bytes;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Revision;
import org.jspecify.annotations.Nullable;

/// All feeds of the cluster. Immutable.
///
/// @param all by their IDs, with the deleted ones that still have pages
public record FeedStates(List<FeedState> all) {
    public static final FeedStates NONE = new FeedStates(List.of());

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /// Returns those that are not deleted, in the order of their names.
    public List<FeedState> live() {
        return all.stream().filter(feed -> !feed.isDeleted())
                .sorted(Comparator.comparing(FeedState::name)).toList();
    }

    public @Nullable FeedState named(String name) {
        for (var feed : all)
            if (!feed.isDeleted() && feed.name().equals(name)) return feed;
        return null;
    }

    /// Returns the number of feeds that record a change of a key at a revision.
    public int countRecording(Bytes key, Revision at) {
        int count = 0;
        for (var feed : all)
            if (feed.records(key, at)) count++;
        return count;
    }

    public long backlogBytes() {
        long bytes = 0;
        for (var feed : all)
            bytes += feed.backlog().bytes();
        return bytes;
    }

    /// Returns the size of the pages that only wait for their deletion.
    public long deadBytes() {
        long bytes = 0;
        for (var feed : all)
            bytes += feed.backlog().deadBytes();
        return bytes;
    }

    public boolean hasPages() {
        return backlogBytes() + deadBytes() > 0;
    }

    /// Returns the feed with the largest backlog. There must be one.
    public FeedState largest() {
        return Collections.max(all, Comparator.comparingLong(feed -> feed.backlog().bytes()));
    }

    /// Adds a feed that has the changes after a revision.
    public FeedStates adding(FeedEdit.Create definition, Revision now) {
        var next = new ArrayList<>(all);
        next.add(new FeedState(all.isEmpty() ? 0 : all.getLast().id() + 1, definition, false,
                HistoryPosition.after(now), now, FeedBacklog.NONE));
        return new FeedStates(next);
    }

    /// Changes each feed, and removes the deleted ones that have no pages left.
    public FeedStates map(UnaryOperator<FeedState> change) {
        var next = new ArrayList<FeedState>(all.size());
        for (var feed : all) {
            var changed = change.apply(feed);
            if (!changed.isDeleted() || changed.backlog().deadBytes() > 0) next.add(changed);
        }
        return new FeedStates(next);
    }
}
