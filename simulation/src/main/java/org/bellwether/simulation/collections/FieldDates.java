package org.bellwether.simulation.collections;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.bellwether.simulation.collections.CollectionModel.Contents;
import org.bellwether.simulation.collections.CollectionRequest.Action;

/// The part of the model in which fields expire. Before each request, the date may advance; then all fields up to that date are
/// gone for good, in all keys.
final class FieldDates {
    private FieldDates() {}

    /// Returns the states that a request may find after this one.
    static List<List<Contents>> statesDuring(DateRange range, List<Contents> state, Action action) {
        var dates = new TreeSet<Long>();
        for (var contents : state) {
            for (var item : contents.items()) {
                if (item.dateMillis() != 0 && item.dateMillis() <= range.latestMillis())
                    dates.add(Math.max(item.dateMillis(), range.reachedMillis()));
            }
        }
        var states = new ArrayList<List<Contents>>();
        if (!dates.contains(range.reachedMillis())) states.add(state);
        for (long date : dates)
            states.add(state.stream().map(contents -> after(date, contents)).toList());
        boolean seesKeys = action == Action.DELETE || action == Action.RENAME
                || action == Action.MOVE || action == Action.COPY;
        if (seesKeys) addRemovalsOfKeys(states);
        return states;
    }

    private static Contents after(long dateMillis, Contents hash) {
        var rest = hash.items().stream()
                .filter(item -> item.dateMillis() == 0 || item.dateMillis() > dateMillis).toList();
        return rest.isEmpty() && !hash.items().isEmpty() ? Contents.EXPIRED_HASH : hash.with(rest);
    }

    /// The leader deletes a key some time after its last field has expired.
    private static void addRemovalsOfKeys(List<List<Contents>> states) {
        for (int place = 0; place < CollectionModel.EMPTY.size(); place++) {
            for (var state : List.copyOf(states)) {
                if (state.get(place).equals(Contents.EXPIRED_HASH))
                    states.add(CollectionModel.with(state, place, Contents.ABSENT));
            }
        }
    }
}
