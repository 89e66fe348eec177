package org.bellwether.legacy;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;

/// Makes the reply of an applied write fit into a message.
///
/// Under version 4 of the rules, each message must fit into a frame. These rules limit only the
/// strings of a reply, so one with millions of nulls or numbers can exceed a frame. Its write has
/// been applied by then. So such a reply is replaced with an error that says so, and the other
/// replies of its transaction stay. Later rules limit the whole reply, and send it in pieces.
record ReplyShortener(int outcomeBytesMax) {
    /// A reply up to this size is hardly larger than the error that would replace it.
    private static final int SHORT_OUTCOME_BYTES = 256;

    /// Replaces the longest replies of Redis with errors, until these bytes are saved or no large
    /// reply is left.
    Result shortened(Result result, long excessBytes) {
        return switch (result) {
            case Result.Output(var reply) -> errorFor(reply);
            case Result.Replicated(var inner, boolean everywhere) ->
                new Result.Replicated(shortened(inner, excessBytes), everywhere);
            case Result.Steps(var outcomes) -> new Result.Steps(shortened(outcomes, excessBytes));
            default -> result;
        };
    }

    private List<Outcome> shortened(List<Outcome> steps, long excessBytes) {
        var shortened = new ArrayList<>(steps);
        var longestFirst = IntStream.range(0, steps.size()).boxed()
                .sorted(Comparator.comparingLong(i -> -steps.get(i).valueBytes())).toList();
        long left = excessBytes;
        for (int i : longestFirst) {
            if (left > 0
                    && steps.get(i) instanceof Outcome.Applied(Result.Output(var reply), var at)
                    && reply.length() > SHORT_OUTCOME_BYTES) {
                var error = errorFor(reply);
                shortened.set(i, new Outcome.Applied(error, at));
                left -= reply.length() - error.valueBytes();
            }
        }
        return shortened;
    }

    private Result errorFor(Bytes reply) {
        return new Result.Output(Bytes.utf8(("-ERR the command was executed, but its reply of %d"
                + " bytes does not fit into the limit of %d for the replies that a replica gets"
                + " from the leader\r\n").formatted(reply.length(), outcomeBytesMax)));
    }
}
