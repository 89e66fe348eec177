package org.bellwether.node.waits;

import org.bellwether.api.Refusal;

/// Recognizes the errors of Redis among refusals.
final class Refusals {
    private Refusals() {}

    static boolean isWrongType(Refusal why) {
        return why.equals(Refusal.WRONG_TYPE) || startsWith(why, "WRONGTYPE");
    }

    static boolean startsWith(Refusal why, String code) {
        return why instanceof Refusal.Rejected(var error) && error.startsWith(code);
    }
}
