package org.bellwether.archive.exporting;

import java.io.IOException;
import java.util.List;
import org.bellwether.api.Revision;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.machine.keyspace.TraitsRow;
import org.bellwether.machine.keyspace.WrittenRows;
import org.bellwether.machine.views.ViewKeyspace;
import org.bellwether.redis.dump.RdbFileWriter;
import org.bellwether.redis.dump.RdbFormat;
import org.bellwether.redis.dump.RdbOmission;
import org.bellwether.storage.View;
import org.bellwether.store.KeySelection;

/// The data of a node at one moment, for an RDB file. It is valid until its task returns.
public final class RdbSnapshot {
    private final Moment moment;
    private final KeySelection keys;

    /// Runs on a thread of its own, and may block.
    @FunctionalInterface
    public interface Task {
        void run(RdbSnapshot snapshot) throws IOException;
    }

    RdbSnapshot(Moment moment, KeySelection keys) {
        this.moment = moment;
        this.keys = keys;
    }

    /// Writes the selected keys of a view, for a cluster that is to get them back. It leaves out the keys
    /// with a lease, which would never end there, and returns their number.
    public static long writeUnleased(View tables, KeySelection keys, RdbFileWriter file) {
        var keyspace = new ViewKeyspace(tables);
        var catalog = keyspace.catalog();
        long[] leased = {0};
        new Moment(new KeyView(tables, catalog), keyspace, new WrittenRows(0), List.of())
                .forEach(keys, (database, key, value) -> {
                    if (database == 0 && TraitsRow.isLeased(catalog, tables::get, key))
                        leased[0]++;
                    else
                        file.writeKey(database, key, value);
                });
        return leased[0];
    }

    public Revision revision() {
        return moment.keyspace().revision();
    }

    /// Returns the format, or the oldest later one that keeps all functions and TTLs.
    ///
    /// @param progress is called for each key that this reads
    public RdbFormat losslessFrom(RdbFormat oldest, Runnable progress) {
        if (oldest.hasFieldDates()) return oldest;
        if (moment.hasAny(keys, value -> {
            progress.run();
            return value.hasFieldDates();
        })) return RdbFormat.REDIS_7_4;
        return moment.functions().isEmpty() ? oldest : RdbFormat.REDIS_7_0;
    }

    /// Writes the keys, and does not finish the file. The functions come only with all keys.
    public void writeTo(RdbFileWriter file) {
        if (keys.isAll()) moment.functions().forEach(file::writeFunctions);
        moment.forEach(keys, file::writeKey);
        if (keys.reaches(0))
            file.omit(RdbOmission.LEASES, moment.catalog().coordination().leases());
        file.omit(RdbOmission.KEPT_POPS, moment.catalog().kept().pops());
    }
}
