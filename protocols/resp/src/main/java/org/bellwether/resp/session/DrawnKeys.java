package org.bellwether.resp.session;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Queue;
import java.util.SequencedMap;
import org.bellwether.api.Bytes;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.Permission;
import org.jspecify.annotations.Nullable;

/// Random keys for the next calls of `RANDOMKEY`, because drawing dozens costs no more than drawing one.
/// Clients share them if they may read the same prefixes. Thread-safe, like [Cursors].
public final class DrawnKeys {
    /// Keys that were created since the draw have no chance.
    private static final long AGE_NANOS_MAX = Duration.ofSeconds(1).toNanos();
    private static final int DRAWS_MAX = 8;

    private final SequencedMap<Range, Draw> draws = new LinkedHashMap<>();

    private record Range(int database, List<Bytes> prefixes) {
        Range(int database, Access access) {
            this(database, access.readablePrefixes(Bytes.EMPTY));
        }
    }

    private record Draw(Queue<Bytes> keys, long madeNanos) {
        @Nullable
        Bytes take(Access access) {
            var key = keys.poll();
            while (key != null && !access.allows(Permission.READ, key))
                key = keys.poll();
            return key;
        }
    }

    /// Removes a key that the client may read, and that may have been deleted; null if there is none.
    public synchronized @Nullable Bytes take(int database, Access access, long nowNanos) {
        var draw = draws.get(new Range(database, access));
        if (draw == null || nowNanos - draw.madeNanos > AGE_NANOS_MAX) return null;
        return draw.take(access);
    }

    /// Keeps the keys of a new draw, and takes the first that the client may read; null if there is none.
    public synchronized @Nullable Bytes replace(int database, Access access, List<Bytes> keys,
            long nowNanos) {
        var draw = new Draw(new ArrayDeque<>(keys), nowNanos);
        draws.putLast(new Range(database, access), draw);
        if (draws.size() > DRAWS_MAX) draws.pollFirstEntry();
        return draw.take(access);
    }
}
