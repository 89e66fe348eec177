package org.bellwether.archive.importing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.bellwether.api.Limits;

/// Replaces a complete copy without a moment in which the cluster has none. The new copy is loaded into
/// databases that are empty, and one write then exchanges them for those of the old copy.
final class StagedCopy {
    private final ImportRun run;
    private final Set<Integer> old;
    /// The database in which each database of the source is loaded.
    private final Map<Integer, Integer> places = new TreeMap<>();
    private final List<ImportedCommand> libraries = new ArrayList<>();

    StagedCopy(ImportRun run) {
        this.run = run;
        this.old = run.keyCounts().keySet();
    }

    void add(ImportedCommand command) {
        if (command.isOfFunctions())
            libraries.add(command);
        else
            run.writer.add(new ImportedCommand(placeOf(command.database()), command.words()));
    }

    private int placeOf(int database) {
        var known = places.get(database);
        if (known != null) return known;
        for (int place = Limits.DATABASES - 1; place >= 0; place--) {
            if (old.contains(place) || places.containsValue(place)) continue;
            places.put(database, place);
            run.writer.change(run.writer.state().withStaged(List.copyOf(places.values())),
                    List.of());
            return place;
        }
        throw ImportException.refused("the cluster has too few empty databases to load a new copy"
                + " next to the old one; with --flush, the import deletes the old one first");
    }

    /// Deletes the old copy, and puts the new one in its place.
    void commit(ImportState next) {
        run.writer.drain();
        libraries.forEach(run::write);
        var commands = new ArrayList<ImportedCommand>();
        old.forEach(database -> commands.add(ImportedCommand.of(database, "FLUSHDB")));
        // For each database, the place whose keys it has after the swaps so far.
        var contents = new ArrayList<>(IntStream.range(0, Limits.DATABASES).boxed().toList());
        places.forEach((database, place) -> {
            int from = contents.indexOf(place);
            if (from != database) commands.add(ImportedCommand.of(0, "SWAPDB", database, from));
            Collections.swap(contents, database, from);
        });
        run.writer.change(next, commands);
    }
}
