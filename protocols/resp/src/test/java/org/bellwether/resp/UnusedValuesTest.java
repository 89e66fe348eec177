package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAccumulator;
import org.bellwether.raft.Message;
import org.bellwether.transport.PeerMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class UnusedValuesTest {
    /// The receipt in the log has the outcomes that the leader sends to the replica.
    @Test
    void aValueThatNoReplyShowsStaysOnTheLeader(@TempDir Path dir) throws Exception {
        try (var ports = new RespCluster(dir)) {
            var client = ports.connect(ports.cluster.replica());
            var entryBytesMax = new LongAccumulator(Math::max, 0);
            ports.cluster.leader().transport.sendFilter = message -> {
                if (message instanceof PeerMessage.Consensus(Message.Append append))
                    append.entries().forEach(entry -> entryBytesMax.accumulate(entry.bytes()));
                return Optional.of(message);
            };
            client.sayAll("SETRANGE row 9999 x; SETRANGE split 99999 x");
            for (var key : List.of("row", "split")) {
                for (var command : List.of("TTL %", "STRLEN %", "TYPE %", "MEMORY USAGE %",
                        "SET % x NX", "SETNX % x", "MSETNX % x", "MSETEX 1 % x NX")) {
                    client.sayAll("MULTI; APPEND n x; " + command.replace("%", key) + "; EXEC");
                    assertTrue(entryBytesMax.get() < 5_000, command + ": " + entryBytesMax);
                }
            }
            assertEquals(client.say("INCRBY expected 16"), client.say("STRLEN n"));
        }
    }
}
