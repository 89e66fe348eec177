package org.bellwether.machine.call;

import org.bellwether.api.Bytes;
import org.bellwether.machine.scope.CommandScope;

/// The work for which a collection sets its timer, such as removing fields that have expired.
///
/// @param changesContents false if it changes only how the collection is stored
public record CollectionTimer(Task task, boolean changesContents) {
    @FunctionalInterface
    public interface Task {
        /// Works for about this many steps, and sets the timer again if work is left.
        void run(CommandScope scope, Bytes key, long steps);
    }
}
