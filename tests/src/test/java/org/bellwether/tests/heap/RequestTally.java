package org.bellwether.tests.heap;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Counts how the requests of each kind end.
final class RequestTally {
    private final List<Kind> kinds;
    private final Map<String, Integer> errors = new TreeMap<>();

    static final class Kind {
        final EncodedRequests requests;
        int succeeded;
        int rejected;
        int succeededLate;

        Kind(EncodedRequests requests) {
            this.requests = requests;
        }
    }

    RequestTally(List<EncodedRequests> all) {
        kinds = all.stream().map(Kind::new).toList();
    }

    Kind kindOf(int number) {
        return kinds.get(number % kinds.size());
    }

    synchronized void end(Kind kind, @Nullable String error, boolean isLate) {
        if (error == null) {
            kind.succeeded++;
            if (isLate) kind.succeededLate++;
        } else {
            kind.rejected++;
            errors.merge(kind.requests.name + ": " + error.replaceAll("\\d{4,}", "N"), 1,
                    Integer::sum);
        }
    }

    synchronized List<String> withoutLateSuccess() {
        return kinds.stream().filter(kind -> kind.succeededLate == 0)
                .map(kind -> kind.requests.name).toList();
    }

    @Override
    public synchronized String toString() {
        var text = new StringBuilder();
        for (var kind : kinds)
            text.append("%-24s %5d succeeded %5d rejected%n".formatted(kind.requests.name,
                    kind.succeeded, kind.rejected));
        errors.forEach((error, count) -> text.append("%5d %s%n".formatted(count, error)));
        int rejected = kinds.stream().mapToInt(kind -> kind.rejected).sum();
        int all = rejected + kinds.stream().mapToInt(kind -> kind.succeeded).sum();
        return text + "rejected " + rejected + " of " + all;
    }
}
