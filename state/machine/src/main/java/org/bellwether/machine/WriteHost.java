package org.bellwether.machine;

import org.bellwether.machine.tree.TurnBudget;
import org.bellwether.storage.RowReader;
import org.bellwether.storage.View;

/// The thread on which the leader executes a write: the event loop, or one that borrows from it.
public interface WriteHost extends LoopAccess {
    /// Returns the rows of the [Layers].
    RowReader rows();

    /// Returns the budget for one write.
    TurnBudget budget();

    /// Returns the same rows in key order. The host closes the view.
    ///
    /// @throws TurnOverException on the event loop, where a scan would take too long
    View view();
}
