package org.bellwether.tests.console;

import org.bellwether.server.LocalServers;
import org.bellwether.server.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import redis.clients.jedis.Jedis;

/// Gives each test a node in this process, and a Redis client of it.
abstract class OnOneNode extends InBrowser {
    static final String TREE = ".branches";
    static final String CONTENTS = "[aria-label=Contents]";

    private Server server;
    Jedis redis;

    @BeforeEach
    void start() throws Exception {
        var nodes = new LocalServers(dir);
        server = LocalServers.startSingle(nodes.inMemory(1));
        redis = connect(nodes.resp(1));
    }

    @AfterEach
    void stop() {
        redis.close();
        server.close();
    }

    void open(String query) {
        browser.open("http://" + server.http() + "/ui#/keys?" + query);
    }

    void openKey(String key) {
        open("key=" + key);
        browser.await(CONTENTS + " h2", key);
    }
}
