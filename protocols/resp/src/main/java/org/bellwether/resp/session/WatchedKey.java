package org.bellwether.resp.session;

import org.bellwether.api.Read;
import org.bellwether.api.Watch;
import org.bellwether.redis.command.CommandPlan;

/// A key that a client watches, in the database that was selected at `WATCH`.
public record WatchedKey(int database, Watch watch) {

    /// Returns the read that is refused if the key has changed.
    public Read.Plain asRead() {
        return CommandPlan.inDatabase(database, new Read.Unchanged(watch));
    }
}
