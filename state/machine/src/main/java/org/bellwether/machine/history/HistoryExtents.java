package org.bellwether.machine.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.bellwether.api.Revision;
import org.jspecify.annotations.Nullable;

/// The extents of all histories, by their IDs. Immutable. They are in *groups* of consecutive IDs, so
/// a write copies and stores only the groups that it changes.
public final class HistoryExtents {
    public static final HistoryExtents NONE = new HistoryExtents(List.of());
    private static final int GROUP_IDS = 32;

    /// The last one is not empty.
    private final List<Group> groups;
    private final int size;
    private final long bytes;

    public record Group(long bytes, SortedMap<Integer, HistoryExtent> extents) {
        static final Group EMPTY = of(Collections.emptySortedMap());

        public static Group of(SortedMap<Integer, HistoryExtent> extents) {
            long bytes = 0;
            for (var extent : extents.values())
                bytes += extent.bytes();
            return new Group(bytes, extents);
        }
    }

    public HistoryExtents(List<Group> groups) {
        int allExtents = 0;
        long allBytes = 0;
        for (var group : groups) {
            allExtents += group.extents.size();
            allBytes += group.bytes;
        }
        this.groups = groups;
        this.size = allExtents;
        this.bytes = allBytes;
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public long bytes() {
        return bytes;
    }

    public int groups() {
        return groups.size();
    }

    public Group group(int number) {
        return number < groups.size() ? groups.get(number) : Group.EMPTY;
    }

    public HistoryExtent get(int history) {
        return group(history / GROUP_IDS).extents.getOrDefault(history, HistoryExtent.NONE);
    }

    /// Returns all IDs in ascending order.
    public List<Integer> ids() {
        return largerThan(-1);
    }

    /// Returns the IDs of the histories above a size, in ascending order.
    public List<Integer> largerThan(long limitBytes) {
        var ids = new ArrayList<Integer>();
        for (var group : groups) {
            if (group.bytes <= limitBytes) continue;
            group.extents.forEach((id, extent) -> {
                if (extent.bytes() > limitBytes) ids.add(id);
            });
        }
        return ids;
    }

    /// Returns the IDs of the histories that had another extent before.
    public List<Integer> changedSince(HistoryExtents before) {
        var ids = new ArrayList<Integer>();
        for (int i = 0; i < groups.size(); i++) {
            if (Objects.equals(group(i), before.group(i))) continue;
            group(i).extents.forEach((id, extent) -> {
                if (!extent.equals(before.get(id))) ids.add(id);
            });
        }
        return ids;
    }

    /// Returns the lowest unused ID above this one.
    int freeIdAbove(int reserved) {
        int id = reserved + 1;
        while (true) {
            var used = group(id / GROUP_IDS).extents;
            if (!used.containsKey(id)) return id;
            id += used.size() == GROUP_IDS ? GROUP_IDS - id % GROUP_IDS : 1;
        }
    }

    /// @param extent null to remove the history
    public HistoryExtents with(int history, @Nullable HistoryExtent extent) {
        int number = history / GROUP_IDS;
        if (Objects.equals(extent, group(number).extents.get(history))) return this;
        var extents = new TreeMap<>(group(number).extents);
        extents.compute(history, (_, _) -> extent);
        var next = new ArrayList<>(groups);
        while (next.size() <= number)
            next.add(Group.EMPTY);
        next.set(number, Group.of(extents));
        while (!next.isEmpty() && next.getLast().extents.isEmpty())
            next.removeLast();
        return new HistoryExtents(next);
    }

    /// Applies [HistoryExtent#losing] to all.
    HistoryExtents losing(Revision through) {
        return new HistoryExtents(groups.stream().map(group -> {
            var extents = new TreeMap<>(group.extents);
            extents.replaceAll((_, extent) -> extent.losing(through));
            return Group.of(extents);
        }).toList());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HistoryExtents that && groups.equals(that.groups);
    }

    @Override
    public int hashCode() {
        return groups.hashCode();
    }

    @Override
    public String toString() {
        return groups.toString();
    }
}
