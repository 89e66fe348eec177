package org.bellwether.tests.history;

import java.io.IOException;
import org.bellwether.simulation.history.Operation;
import org.bellwether.simulation.history.Operation.Answer;
import org.bellwether.simulation.history.Operation.Guard;
import org.bellwether.simulation.history.Operation.Kind;

/// The protocol of a test client: HTTP or RESP.
interface Door extends AutoCloseable {
    /// @throws java.net.ConnectException if the node was not reached, so nothing happened
    /// @throws IOException               if there was no answer
    Heard ask(int node, String key, Asked asked) throws IOException;

    /// Chooses one of the writes of this protocol.
    ///
    /// @param dice  below 10
    /// @param seen  the last value that the client saw; [Operation#ABSENT] if none
    /// @param value a value that was not written before
    default Asked write(int dice, int seen, int value) {
        return dice < 8 ? Asked.of(Kind.PUT, value) : Asked.of(Kind.DELETE, Operation.ABSENT);
    }

    @Override
    void close();

    /// A request.
    ///
    /// @param value    as in [Operation]
    /// @param together with a read of what was there, in one transaction
    record Asked(Kind kind, Guard guard, int value, boolean together) {
        static final Asked GET = of(Kind.GET, Operation.ABSENT);

        static Asked of(Kind kind, int value) {
            return new Asked(kind, Operation.ALWAYS, value, false);
        }

        static Asked putIf(Guard guard, int value) {
            return new Asked(Kind.PUT, guard, value, false);
        }

        Asked inOneTransaction() {
            return new Asked(kind, guard, value, true);
        }
    }

    /// The answer of a node.
    sealed interface Heard {
        /// @param guard what must have been true: the request's condition, or more if the answer shows it
        record Said(Guard guard, Answer answer) implements Heard {}

        /// The node refused, and nothing happened.
        record Nothing() implements Heard {}

        record Unknown() implements Heard {}
    }
}
