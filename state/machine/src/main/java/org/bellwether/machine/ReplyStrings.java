package org.bellwether.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.bellwether.api.Bytes;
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

    /// Each value begins with a line, and only strings continue after it. Nesting does not matter.
    private void scan(byte[] reply, Work work) {
        int at = 0;
        while (at < reply.length) {
            byte kind = reply[at];
            int end = at;
            while (reply[end] != '\r')
                end++;
            int length = kind == '$' || kind == '='
                    ? Integer.parseInt(new String(reply, at + 1, end - at - 1, ISO_8859_1))
                    : -1;
            at = end + 2;
            if (length < 0) continue;
            work.add(1 + length / Long.BYTES);
            counts.computeIfPresent(ByteBuffer.wrap(reply, at, length), (_, count) -> count + 1);
            at += length + 2;
        }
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
