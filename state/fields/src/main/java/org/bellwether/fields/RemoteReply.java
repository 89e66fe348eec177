package org.bellwether.fields;

import java.util.List;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.WatchEvent;

/// The body in which a node answers a [RemoteRequest].
///
/// @param outcomes one for each call, in their order
public record RemoteReply(NodeState node, List<Outcome> outcomes) {
    /// Stands for an outcome that did not fit into the reply. A write may have run.
    public static final Outcome LEFT_OUT = new Outcome.Unknown(
            "the outcome did not fit into the reply");

    /// Clients act on these, so they have codes, and their words may change. The first has code 1.
    private static final List<Outcome> SIGNALS = List.of(NumberedWrite.NOT_RUN,
            NumberedWrite.FORGOTTEN, LEFT_OUT);
    private static final int OUTCOME_BYTES_EXPECTED = 64;

    /// Returns the size of the values in an outcome, including those of changes.
    public static long bytesOf(Outcome outcome) {
        return outcome instanceof Outcome.Applied(Result.Changes changes, var _)
                ? changes.events().stream().mapToLong(WatchEvent::size).sum()
                : outcome.valueBytes();
    }

    public byte[] encode() {
        long valueBytes = 0;
        for (var outcome : outcomes)
            valueBytes += bytesOf(outcome);
        // An array that grows would need three times the size of a large value.
        long bytes = valueBytes > RemoteRequest.SHARED_BYTES_MAX
                ? FieldWriter.measure(this::write)
                : valueBytes + OUTCOME_BYTES_EXPECTED * (outcomes.size() + 2L);
        var out = new FieldWriter(Math.toIntExact(bytes));
        write(out);
        return out.toBytes();
    }

    private void write(FieldWriter out) {
        out.bytes(node.encode()).i32(outcomes.size());
        for (var outcome : outcomes) {
            int signal = SIGNALS.indexOf(outcome) + 1;
            out.u8(signal);
            if (signal == 0) OutcomeFields.write(out, outcome);
        }
    }

    /// @throws IllegalArgumentException if the bytes are not a reply
    public static RemoteReply decode(byte[] body) {
        var in = new FieldReader(body);
        var reply = new RemoteReply(NodeState.decode(in.part()),
                in.list(1, "outcomes", () -> readOutcome(in)));
        in.end("a reply");
        return reply;
    }

    private static Outcome readOutcome(FieldReader in) {
        int signal = in.u8();
        if (signal > SIGNALS.size())
            throw new IllegalArgumentException("no signal has code " + signal);
        return signal == 0 ? OutcomeFields.read(in) : SIGNALS.get(signal - 1);
    }
}
