package org.bellwether.embedded;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.KeyValueClient;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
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
}
