package org.bellwether.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyValueClient;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.redis.RedisCommands;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The client of an embedded replica, which forwards its writes and lags behind the leader.
class EmbeddedClientTest extends KeyValueClientContract {
    private static final List<EmbeddedNode> NODES = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path dir) throws NodeStartException {
        NODES.add(EmbeddedNode.create(NodeConfig.in(dir.resolve("n1")).listen("127.0.0.1:0")));
        NODES.add(EmbeddedNode.join(
                NodeConfig.in(dir.resolve("n2")).listen("127.0.0.1:0").readReplica(),
                NODES.getFirst().client()));
    }

    @AfterAll
    static void stop() {
        NODES.reversed().forEach(EmbeddedNode::close);
        NODES.clear();
    }

    @Override
    protected KeyValueClient client() {
        return NODES.getLast().client();
    }

    @Test
    void redisCommandsReturnTheirReplies() {
        var timeout = Duration.ofSeconds(30);
        var push = new Command.DefinedCall(RedisCommands.call("RPUSH", "list", "x", "y"));
        assertEquals(new Result.Output(Bytes.utf8(":2\r\n")),
                client().write(push, Ack.QUORUM, timeout).join().orThrow().result());
        var index = new Read.DefinedQuery(RedisCommands.call("LINDEX", "list", "1"), 0, 0);
        assertEquals(new Result.Output(Bytes.utf8("$1\r\ny\r\n")),
                client().read(index, Consistency.LINEARIZABLE, timeout).join().orThrow().result());
    }
}
