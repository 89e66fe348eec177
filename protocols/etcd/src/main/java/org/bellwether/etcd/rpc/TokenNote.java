package org.bellwether.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.api.NoteEdit;

/// The renewed tokens of a cluster, as a note with a line `END ID ID …` for each end. It is immutable.
///
/// @param ends by the ID of the token, in the cluster's time
record TokenNote(Map<String, Long> ends) {
    static final String NAME = "etcd-tokens";
    /// So many IDs, and a line for each hour of a day, fit into [NoteEdit#CHARS_MAX].
    static final int TOKENS_MAX = 1_700;

    private static final int LINES_MAX = 24;
    private static final int ID_BYTES = 6;

    /// Returns a short hash. It reveals nothing of the token, and a collision only prolongs a token
    /// that has a valid signature.
    static String idOf(String token) {
        try {
            var hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8));
            return Base64.getEncoder().encodeToString(Arrays.copyOf(hash, ID_BYTES));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("Java has no SHA-256", missing);
        }
    }

    static TokenNote parse(String text) {
        var ends = new HashMap<String, Long>();
        text.lines().map(line -> line.split(" ", -1))
                .filter(words -> words[0].matches("[0-9]{1,18}")).forEach(words -> {
                    for (int i = 1; i < words.length; i++)
                        ends.put(words[i], Long.valueOf(words[0]));
                });
        return new TokenNote(ends);
    }

    /// Returns 0 for a token that the note lacks.
    long endOf(String id) {
        return ends.getOrDefault(id, 0L);
    }

    /// Returns the note with those renewals that fit. A token that is noted keeps its place. Expired
    /// ones go only when space is short, because the date may be wrong for a moment.
    TokenNote with(Map<String, Long> renewals, long nowMillis) {
        var next = new HashMap<>(ends);
        long lines = Stream.concat(ends.values().stream(), renewals.values().stream()).distinct()
                .count();
        if (!renewals.isEmpty()
                && (ends.size() + renewals.size() > TOKENS_MAX || lines > LINES_MAX))
            next.values().removeIf(end -> end <= nowMillis);
        renewals.forEach((id, end) -> {
            if (next.size() < TOKENS_MAX || next.containsKey(id)) next.merge(id, end, Math::max);
        });
        return new TokenNote(next);
    }

    String text() {
        var lines = new TreeMap<Long, StringJoiner>();
        new TreeMap<>(ends).forEach((id, end) -> lines
                .computeIfAbsent(end, _ -> new StringJoiner(" ").add(end.toString())).add(id));
        return lines.values().stream().map(StringJoiner::toString)
                .collect(Collectors.joining("\n"));
    }
}
