package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.transport.PeerMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AbandonedTransferTest {
    /// The replica hears nothing about its first offer, as during a pause, while its links stay open.
    @Test
    void largeWriteIsSentAgain_andRunsOnce(@TempDir Path dir) throws Exception {
        try (var cluster = new LocalCluster(dir, 2)) {
            cluster.awaitReady();
            var replica = cluster.replica();
            replica.store.put(Bytes.utf8("first"), Bytes.EMPTY).join();
            var offers = new CopyOnWriteArrayList<Long>();
            replica.transport.dropsReceived = message -> {
                if (!(message instanceof PeerMessage.PieceRequest request)) return false;
                offers.addIfAbsent(request.id());
                return request.id() == offers.getFirst();
            };
            var value = Bytes.wrap(new byte[1_000_000]);
            var batch = new Command.Batch(IntStream
                    .range(0, 10).<Command.Single>mapToObj(
                            i -> new Command.Put(Bytes.utf8("k" + i), value))
                    .toList());

            replica.store.write(batch, Duration.ofMinutes(1)).join().orThrow();

            assertEquals(2, offers.size());
            assertEquals(1, replica.store.get(Bytes.utf8("k0")).join().orElseThrow().version());
        }
    }
}
