package org.bellwether.server.start;

import java.util.List;
import org.bellwether.api.Address;
import org.jspecify.annotations.Nullable;

/// Sends HTTP requests to other nodes, with one [Proof]. Any thread may use it.
public interface NodeCalls {
    /// Asks the nodes in turn, and returns the first answer. The request has no body, and may be
    /// repeated.
    ///
    /// @param target path and query, percent-encoded
    Reply send(List<Address> nodes, String method, String target) throws Unanswered;

    record Reply(Address node, int status, byte[] body) {}

    /// No node has answered.
    final class Unanswered extends Exception {
        private static final long serialVersionUID = 1L;

        private final Kind kind;

        public enum Kind {
            /// A later request may succeed.
            SILENT,
            /// The options are wrong.
            UNUSABLE,
            /// The node has a certificate of another CA, or differs in whether it uses TLS.
            FOREIGN
        }

        public Unanswered(Kind kind, String message, @Nullable Throwable cause) {
            super(message, cause);
            this.kind = kind;
        }

        Kind kind() {
            return kind;
        }
    }
}
