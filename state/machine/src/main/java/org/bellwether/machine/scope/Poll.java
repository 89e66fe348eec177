package org.bellwether.machine.scope;

import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.ValueType;

/// Reports that a client has asked a key for a job, whether there was one or not.
///
/// @param isEvident whether `redeliver-auto` covers the pops of such a client
public record Poll(Location key, ValueType type, Form form, boolean isEvident) {
    /// How the client has asked.
    public enum Form {
        /// The reply would have the only copy of the job.
        POP,
        /// The job would stay stored, as with `LMOVE` and `XREADGROUP`.
        MOVE,
        /// It has read the scores from `-inf` to the present time, as a scheduler does.
        DUE_SCORES,
        /// It has read other scores, which a scheduler may do, but also the user of a cache.
        OTHER_SCORES,
        /// It has not asked, but has added a job to a library's queue, which may have no worker
        /// yet.
        PUSH
    }
}
