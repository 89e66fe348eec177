package org.bellwether.resp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Gives each test a node and one connected client.
abstract class NodeFixture {
    RealNode node;
    RespClient client;

    RealNode newNode() throws Exception {
        return new RealNode();
    }

    @BeforeEach
    void start() throws Exception {
        node = newNode();
        client = node.connect();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        node.close();
    }
}
