package org.bellwether.node.requests;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.OutcomeFields;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the receipts of one entry: the outcomes of the writes that came from other
/// nodes (ADR 31). They change no row. Consecutive writes of one request form a *run*, which other
/// nodes skip by its length; see `docs/formats.md`.
public final class Receipts {
    /// The size of a receipt without its outcome, if it begins a run.
    public static final int BYTES_MIN = 16 + 8 + 4 + 4 + 4 + 1;
    /// Stands in place of the index in the receipt for a blocking pop.
    public static final int OF_ACCEPTANCE = -1;

    /// @param request the ID of a forward, or of a blocking call
    /// @param index   of the write in its forward, or [#OF_ACCEPTANCE]
    public record Receipt(NodeId node, long request, int index, Outcome outcome) {
        private boolean follows(Receipt other) {
            return request == other.request && index == other.index + 1 && node.equals(other.node);
        }
    }

    /// The receipts for the writes `first` to `last` of a request.
    record Run(long request, int first, int last, FieldReader outcomes) {
        boolean isOfAcceptance() {
            return first == OF_ACCEPTANCE;
        }

        /// Returns null if the outcome was too large.
        @Nullable
        Outcome nextOutcome() {
            return outcomes.bool() ? OutcomeFields.read(outcomes) : null;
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
                room -= write(out, receipts.get(next).outcome, Math.min(outcomeBytesMax, room));
            ByteBuffer.wrap(out.array()).putInt(start - Integer.BYTES, out.length() - start);
        }
        return out.toBytes();
    }

    /// Returns the size of the outcome; 0 if it was left out.
    private static int write(FieldWriter out, Outcome outcome, long bytesMax) {
        int start = out.length();
        if (outcome.valueBytes() <= bytesMax) {
            OutcomeFields.write(out.bool(true), outcome);
            int bytes = out.length() - start - 1;
            if (bytes <= bytesMax) return bytes;
        }
        out.truncate(start).bool(false);
        return 0;
    }

    /// Returns the runs of one node, in the order of their execution.
    ///
    /// @throws IllegalArgumentException if the receipts are malformed
    static List<Run> runsOf(NodeId node, FieldReader receipts) {
        var runs = new ArrayList<Run>(0);
        while (!receipts.isAtEnd()) {
            boolean isWanted = receipts.node().equals(node);
            long request = receipts.i64();
            int first = receipts.i32();
            var run = new Run(request, first, first + receipts.i32() - 1, receipts.part());
            if (isWanted) runs.add(run);
        }
        return runs;
    }
}
