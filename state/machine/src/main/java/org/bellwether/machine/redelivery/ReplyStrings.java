package org.bellwether.machine.redelivery;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
import org.bellwether.jobs.BulkStrings;
import org.bellwether.machine.keyspace.TakenElements;
import org.bellwether.machine.tree.Work;

/// Counts how often removed elements occur as whole strings in replies of Redis's protocol.
final class ReplyStrings {
    private final Map<ByteBuffer, Integer> counts = new TreeMap<>();

    ReplyStrings(List<TakenElements> removed, List<Bytes> replies, Work work) {
        for (var part : removed) {
            for (var element : part.elements())
                counts.put(part.origin().contentOf(element), 0);
        }
        if (!counts.isEmpty()) replies.forEach(reply -> scan(reply.array(), work));
    }

    private void scan(byte[] reply, Work work) {
        BulkStrings.forEach(reply, (at, length) -> {
            work.add(1 + length / Long.BYTES);
            counts.computeIfPresent(ByteBuffer.wrap(reply, at, length), (_, count) -> count + 1);
        });
    }

    /// Returns the elements that the replies have. Each string stands for one element only.
    TakenElements claim(TakenElements removed) {
        var found = new ArrayList<byte[]>(removed.elements().size());
        for (var element : removed.elements()) {
            if (counts.merge(removed.origin().contentOf(element), -1, Integer::sum) >= 0)
                found.add(element);
        }
        return removed.with(found);
    }
}
