package org.bellwether.disk;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.bellwether.disk.Disk.Lane;

/// Times one durable write against four at once; see [Disk#gainsFromLanes]. A network volume takes
/// as long for both. A disk that flushes a slow cache takes twice as long or more, and loses by lanes.
///
/// Other work on the machine can only lengthen a round, so the shortest ones count.
final class LaneProbe {
    private static final int LANES = 4;
    /// The kernel would merge the writes of neighbouring blocks.
    private static final int DISTANCE = 16 * Disk.BLOCK_BYTES;
    static final int FILE_BYTES = LANES * DISTANCE;
    /// A leader's batches are at least this far apart, so those of a faster disk rarely meet.
    private static final long SLOW_NANOS = 500_000;
    private static final double PARALLEL_RATIO_MAX = 1.5;
    private static final int ROUNDS_MIN = 4;
    private static final int ROUNDS_MAX = 16;
    private static final long NANOS_MAX = Duration.ofMillis(500).toNanos();
    /// Lets tests use lanes on a fast disk.
    private static final String FORCED = "bellwether.test.lanes";

    private LaneProbe() {}

    static boolean run(Disk disk, String scratch) throws IOException {
        var lanes = new ArrayList<Lane>();
        try (var threads = Executors.newFixedThreadPool(LANES)) {
            while (lanes.size() < LANES) {
                var lane = disk.openLane(scratch);
                if (lane == null) return false;
                lanes.add(lane);
            }
            return Boolean.getBoolean(FORCED) || isSlowAndParallel(lanes, threads);
        } finally {
            for (var lane : lanes)
                lane.close();
        }
    }

    private static boolean isSlowAndParallel(List<Lane> lanes, ExecutorService threads)
            throws IOException {
        long began = System.nanoTime();
        long alone = Long.MAX_VALUE;
        var together = new ArrayList<Long>();
        while (together.size() < ROUNDS_MAX && System.nanoTime() - began < NANOS_MAX) {
            alone = Math.min(alone, time(lanes.getFirst(), 0));
            if (alone < SLOW_NANOS) return false;
            together.add(timeTogether(lanes, threads));
            together.sort(null);
            // Four writes may share one flush by chance, but hardly twice.
            if (together.size() >= ROUNDS_MIN && together.get(1) < PARALLEL_RATIO_MAX * alone)
                return true;
        }
        return false;
    }

    private static long timeTogether(List<Lane> lanes, ExecutorService threads)
            throws IOException {
        var writes = lanes.stream().<Callable<Long>>map(
                lane -> () -> time(lane, (long) lanes.indexOf(lane) * DISTANCE)).toList();
        try {
            long began = System.nanoTime();
            for (var write : threads.invokeAll(writes))
                write.get();
            return System.nanoTime() - began;
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private static long time(Lane lane, long at) throws IOException {
        long began = System.nanoTime();
        lane.write(new ByteBuffer[]{ByteBuffer.allocate(Disk.BLOCK_BYTES)}, at);
        lane.sync();
        return System.nanoTime() - began;
    }
}
