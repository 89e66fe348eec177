package org.bellwether.archive.exporting;

import org.bellwether.redis.dump.RdbFormat;
import java.io.IOException;
import org.bellwether.api.Revision;
import org.bellwether.redis.dump.RdbFileWriter;
import org.bellwether.redis.dump.RdbOmission;

/// The data of a node at one moment, for an RDB file. It is valid until its task returns.
public final class RdbSnapshot {
    private final Moment moment;

    /// Runs on a thread of its own, and may block.
    @FunctionalInterface
    public interface Task {
        void run(RdbSnapshot snapshot) throws IOException;
    }

    RdbSnapshot(Moment moment) {
        this.moment = moment;
    }

    public Revision revision() {
        return moment.keyspace().revision();
    }

    /// Returns the format, or the oldest later one that keeps all functions and TTLs.
    ///
    /// @param progress is called for each key that this reads
    public RdbFormat losslessFrom(RdbFormat oldest, Runnable progress) {
        if (oldest.hasFieldDates()) return oldest;
        if (moment.hasAny(value -> {
            progress.run();
            return value.hasFieldDates();
        })) return RdbFormat.REDIS_7_4;
        return moment.functions().isEmpty() ? oldest : RdbFormat.REDIS_7_0;
    }

    /// Writes all functions and keys, and does not finish the file.
    public void writeTo(RdbFileWriter file) {
        moment.functions().forEach(file::writeFunctions);
        moment.forEach(file::writeKey);
        file.omit(RdbOmission.LEASES, moment.catalog().coordination().leases());
        file.omit(RdbOmission.KEPT_POPS, moment.catalog().kept().pops());
    }
}
