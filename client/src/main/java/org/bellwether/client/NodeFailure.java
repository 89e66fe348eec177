package org.bellwether.client;

import java.io.Serial;
import org.bellwether.api.Address;
import org.bellwether.api.Outcome;

/// A request has got no usable reply. The message names the node and the reason.
final class NodeFailure extends Exception {
    @Serial
    private static final long serialVersionUID = 1;

    enum Kind {
        /// The node may have performed the request.
        NO_REPLY,
        /// It has not, and may do so later.
        UNAVAILABLE,
        /// It has not, and will not with the client's options: the address, TLS or the CA is wrong.
        MISMATCH,
        /// It has not, because the user or the password is wrong.
        LOGIN_REFUSED
    }

    final Kind kind;

    NodeFailure(Kind kind, Address node, String what) {
        super(node + " " + what, null, false, false);
        this.kind = kind;
    }

    /// Whether it can end without a change by an operator.
    boolean isTemporary() {
        return kind == Kind.NO_REPLY || kind == Kind.UNAVAILABLE;
    }

    /// Returns the outcome of each attempt in the request.
    Outcome outcome() {
        var why = String.valueOf(getMessage());
        return kind == Kind.NO_REPLY
                ? new Outcome.Unknown(why)
                : new Outcome.Overloaded(Outcome.Busy.NOT_READY, why);
    }
}
