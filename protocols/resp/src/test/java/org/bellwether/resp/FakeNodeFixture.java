package org.bellwether.resp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/// Gives each test a simulated node and one connected client.
abstract class FakeNodeFixture {
    FakeNode node;
    RespClient client;

    FakeNode newNode() throws Exception {
        return new FakeNode();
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
