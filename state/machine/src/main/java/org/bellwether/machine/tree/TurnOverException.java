package org.bellwether.machine.tree;

import java.io.Serial;

/// Stops work that has used up its [TurnBudget], or whose result is not needed any more. The tables are unchanged.
public final class TurnOverException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public TurnOverException() {
        super("the work takes too long for one turn of the loop", null, false, false);
    }
}
