package org.bellwether.archive.importing;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.bellwether.archive.resp.RespSocket;

/// Stops the writes of the source: first by a pause, which holds them, and then for good. The held writes
/// get an error when the pause ends, so none lands behind the cluster's back.
final class SourceFence implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofSeconds(30);
    /// The fence must stand well before the pause ends by itself.
    private static final Duration WORK_MAX = Duration.ofSeconds(25);
    private static final String REPLICAS_NEEDED = "min-replicas-to-write";
    private static final String STOP_WRITERS = ". Stop all that writes to it, and run `bell import"
            + " finish --writers-stopped`";

    private final RedisSource source;
    private final List<RespSocket> primaries;
    private long pausedNanos;

    SourceFence(RedisSource source, List<RespSocket> primaries) {
        this.source = source;
        this.primaries = primaries;
    }

    void requirePrimaries() throws IOException {
        for (var server : primaries) {
            if (!"master".equals(server.info("replication").get("role"))) {
                throw ImportException.refused("the source is a replica, so pausing it would stop no"
                        + " writes; import from its primary");
            }
        }
    }

    void pause() throws IOException {
        pausedNanos = System.nanoTime();
        for (var server : primaries) {
            if (!server.tries("CLIENT", "PAUSE", PAUSE.toMillis(), "WRITE"))
                throw ImportException.refused("the source refuses CLIENT PAUSE" + STOP_WRITERS);
        }
    }

    double pausedSeconds() {
        return (System.nanoTime() - pausedNanos) / 1e9;
    }

    /// Returns the command that lets the source take writes again.
    String refuseWrites() throws IOException {
        requirePrimaries();
        if (pausedSeconds() > WORK_MAX.toSeconds()) {
            throw ImportException.refused("the last comparison has taken more than "
                    + WORK_MAX.toSeconds() + " s, so the source goes on" + STOP_WRITERS);
        }
        if (source.isAlone() && becomesReplica(primaries.getFirst())) return "REPLICAOF NO ONE";
        // A Sentinel would replace a primary that has become a replica, and a cluster allows none.
        for (var server : primaries) {
            if (!server.tries("CONFIG", "SET", "min-replicas-max-lag", 10)
                    || !server.tries("CONFIG", "SET", REPLICAS_NEEDED, 1_000_000)) {
                throw ImportException.refused("the source refuses CONFIG SET " + REPLICAS_NEEDED
                        + ", which would fence it" + STOP_WRITERS);
            }
        }
        return "CONFIG SET " + REPLICAS_NEEDED + " 0";
    }

    /// As the replica of an address at which nothing listens, it keeps its data and answers `READONLY`.
    private static boolean becomesReplica(RespSocket server) throws IOException {
        var replicas = server.info("replication");
        boolean hasOthers = replicas.entrySet().stream().anyMatch(
                line -> line.getKey().matches("slave[0-9]+")
                        && !line.getValue().contains("port=0,"));
        return !hasOthers && server.tries("CONFIG", "SET", "replica-read-only", "yes")
                && server.tries("REPLICAOF", "127.0.0.1", 0);
    }

    /// Ends the pause.
    @Override
    public void close() {
        for (var server : primaries) {
            try {
                server.tries("CLIENT", "UNPAUSE");
            } catch (IOException gone) {
                // The pause ends by itself.
            }
        }
    }
}
