package org.bellwether.node.requests;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Sequence;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.OutcomeFields;
import org.bellwether.machine.Machine;
import org.bellwether.transport.PeerCodec;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the receipts of one entry: the outcomes of the writes that came from other
/// nodes (ADR 31). They change no row. Consecutive writes of one request form a *run*, which other
/// nodes skip by its length; see `docs/formats.md`.
public final class Receipts {
    /// The size of a receipt without its outcome, if it begins a run.
    public static final int BYTES_MIN = 16 + 8 + 4 + 4 + 4 + 1;
    /// Stands in place of the index in the receipt for a blocking pop.
    public static final int OF_ACCEPTANCE = -1;

    private static final int LEFT_OUT = 0;
    private static final int WHOLE = 1;
    private static final int OF_SEQUENCE = 2;

    /// @param request the ID of a forward, or of a blocking call
    /// @param index   of the write in its forward, or [#OF_ACCEPTANCE]
    /// @param shortForm the outcome as a [SequenceReceipt]; null for other writes
    public record Receipt(NodeId node, long request, int index, Outcome outcome,
            @Nullable Bytes shortForm) {
        public Receipt(NodeId node, long request, int index, Outcome outcome) {
            this(node, request, index, outcome, null);
        }

        private boolean follows(Receipt other) {
            return request == other.request && index == other.index + 1 && node.equals(other.node);
        }
    }

    /// The receipts for the writes `first` to `last` of a request.
    ///
    /// @param machine has just applied their entry
    record Run(long request, int first, int last, FieldReader outcomes, Machine machine) {
        boolean isOfAcceptance() {
            return first == OF_ACCEPTANCE;
        }

        /// Returns null if the receipt does not give the outcome, as when that was too large.
        ///
        /// @param write null if it is a blocking pop, or needs no outcome any more
        @Nullable
        Outcome nextOutcome(@Nullable Write write) {
            int form = outcomes.u8();
            return switch (form) {
                case LEFT_OUT -> null;
                case WHOLE -> OutcomeFields.read(outcomes);
                case OF_SEQUENCE -> {
                    var receipt = outcomes.part();
                    yield write != null && write.decode(machine.calls()) instanceof Sequence sent
                            ? SequenceReceipt.decode(sent, receipt, machine::read)
                            : null;
                }
                default -> throw new IllegalArgumentException("no receipt has form " + form);
            };
        }
    }

    private Receipts() {}

    /// Leaves out the outcomes that exceed a limit.
    ///
    /// @param bytesMax at least [#BYTES_MIN] for each receipt
    public static byte[] encode(List<Receipt> receipts, int outcomeBytesMax, long bytesMax) {
        var out = new FieldWriter(BYTES_MIN * (receipts.size() + 1));
        long room = bytesMax - (long) BYTES_MIN * receipts.size();
        int next = 0;
        while (next < receipts.size()) {
            var first = receipts.get(next);
            int end = next + 1;
            while (end < receipts.size() && receipts.get(end).follows(receipts.get(end - 1)))
                end++;
            out.node(first.node).i64(first.request).i32(first.index).i32(end - next);
            int start = out.skip(Integer.BYTES).length();
            for (; next < end; next++)
                room -= write(out, receipts.get(next), Math.min(outcomeBytesMax, room));
            ByteBuffer.wrap(out.array()).putInt(start - Integer.BYTES, out.length() - start);
        }
        return out.toBytes();
    }

    /// Returns the size of the outcome; 0 if it was left out.
    private static int write(FieldWriter out, Receipt receipt, long bytesMax) {
        int start = out.length();
        if (receipt.outcome.valueBytes() <= bytesMax) {
            var shortForm = receipt.shortForm;
            // Without values to leave out, the short form is the longer one.
            if (shortForm != null
                    && Integer.BYTES + shortForm.length() < PeerCodec.bytesOf(receipt.outcome))
                out.u8(OF_SEQUENCE).bytes(shortForm);
            else
                OutcomeFields.write(out.u8(WHOLE), receipt.outcome);
            int bytes = out.length() - start - 1;
            if (bytes <= bytesMax) return bytes;
        }
        out.truncate(start).u8(LEFT_OUT);
        return 0;
    }

    /// Returns the runs of one node, in the order of their execution.
    ///
    /// @throws IllegalArgumentException if the receipts are malformed
    static List<Run> runsOf(NodeId node, FieldReader receipts, Machine machine) {
        var runs = new ArrayList<Run>(0);
        while (!receipts.isAtEnd()) {
            boolean isWanted = receipts.node().equals(node);
            long request = receipts.i64();
            int first = receipts.i32();
            var run = new Run(request, first, first + receipts.i32() - 1, receipts.part(),
                    machine);
            if (isWanted) runs.add(run);
        }
        return runs;
    }
}
