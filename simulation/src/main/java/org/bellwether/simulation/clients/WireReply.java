package org.bellwether.simulation.clients;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A reply or a message of RESP.
///
/// @param type  its first byte
/// @param text  empty for an aggregate, and for null
/// @param bytes its size on the wire
public record WireReply(char type, String text, List<WireReply> items, int bytes) {

    private static final String LINE_END = "\r\n";

    /// Returns null if the reply at this offset is incomplete.
    static @Nullable WireReply parse(StringBuilder input, int start) {
        int lineEnd = input.indexOf(LINE_END, start);
        if (lineEnd < 0) return null;
        char type = input.charAt(start);
        var line = input.substring(start + 1, lineEnd);
        int end = lineEnd + LINE_END.length();
        if ("$*>%".indexOf(type) < 0) return new WireReply(type, line, List.of(), end - start);
        int count = Integer.parseInt(line);
        if (type == '$' && count >= 0) {
            int next = end + count + LINE_END.length();
            return next > input.length()
                    ? null
                    : new WireReply(type, input.substring(end, end + count), List.of(),
                            next - start);
        }
        var items = new ArrayList<WireReply>();
        while (items.size() < (type == '%' ? 2 * count : count)) {
            var item = parse(input, end);
            if (item == null) return null;
            items.add(item);
            end += item.bytes;
        }
        return new WireReply(type, "", items, end - start);
    }

    public boolean isError() {
        return type == '-';
    }

    public boolean isError(String... codes) {
        return isError() && Stream.of(codes).anyMatch(text::startsWith);
    }

    /// Whether the cluster has failed the request, instead of answering it.
    public boolean isFailure() {
        return isError("UNKNOWN", "CLUSTERDOWN", "TRYAGAIN", "LOADING");
    }

    /// Returns its text, or those of all its items.
    public Stream<String> texts() {
        return items.isEmpty() ? Stream.of(text) : items.stream().flatMap(WireReply::texts);
    }

    @Override
    public String toString() {
        return type + texts().collect(Collectors.joining(" "));
    }
}
