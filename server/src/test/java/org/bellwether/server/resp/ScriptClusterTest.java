package org.bellwether.server.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Address;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.server.Server;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.config.StorageKind;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Scripts on three real nodes in this process. The last node has no Redis port.
@Timeout(120)
class ScriptClusterTest {
    private static final String INCR = "return redis.call('incr', KEYS[1])";
    private static final String LIBRARY = """
            #!lua name=lib
            redis.register_function{function_name = 'get', flags = {'no-writes'},
                callback = function(keys) return redis.call('get', keys[1]) end}""";
    private static final int WITHOUT_PORT = 2;

    private final List<ServerConfig> configs = new ArrayList<>();
    private final List<Address> ports = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();

    @BeforeEach
    void create(@TempDir Path dir) throws Exception {
        int port = Ports.row(8);
        var founders = new ArrayList<Bootstrap.Founder>();
        for (int i = 0; i <= WITHOUT_PORT; i++) {
            var founder = new Bootstrap.Founder(dir.resolve("n" + i), "n" + i,
                    new Address("127.0.0.1", port++), new Address("127.0.0.1", port++));
            founders.add(founder);
            var config = new ServerConfig(founder.dir(), null, null, false)
                    .withStorage(StorageKind.MEMORY);
            if (i < WITHOUT_PORT) {
                ports.add(new Address("127.0.0.1", port++));
                config = config.withResp(ports.getLast(), null, Consistency.LINEARIZABLE, null);
            }
            configs.add(config);
        }
        Bootstrap.createCluster(founders);
        for (var config : configs)
            servers.add(start(config));
    }

    private static Server start(ServerConfig config) throws StartException {
        return Server.start(config, why -> {
            throw new AssertionError(why);
        });
    }

    @AfterEach
    void stop() {
        servers.forEach(Server::close);
    }

    private void moveLeadershipTo(int node) {
        var server = servers.get(node);
        var store = server.client(Runnable::run);
        FakeNode.await("a leader that serves", () -> {
            store.write(new Command.Transfer(server.self().id()), FakeNode.HANG).join();
            return store.node().join().leads() && servers.stream().allMatch(each -> {
                var view = each.client(Runnable::run).node().join();
                var leader = view.leader();
                return view.leaderServes() && leader != null
                        && leader.id().equals(server.self().id());
            });
        });
    }

    private RespClient connect(int node) throws IOException {
        return new RespClient(ports.get(node));
    }

    @Test
    void loadedScriptsAreKnownOnEveryNode_onANewLeader_andAfterARestart() throws Exception {
        moveLeadershipTo(WITHOUT_PORT);
        String sha;
        try (var first = connect(0); var second = connect(1)) {
            // The two changes conflict, and one is made again.
            first.send("SCRIPT", "LOAD", INCR);
            assertEquals("lib", second.call("FUNCTION", "LOAD", LIBRARY));
            sha = (String) first.read();
            assertEquals(List.of(1L), second.say("SCRIPT EXISTS " + sha));
            assertEquals(1L, second.say("EVALSHA " + sha + " 1 k"));
            assertEquals(2L, second.say("WAIT 2 0"));
            assertEquals("1", first.say("FCALL get 1 k"));
            // The second node has not seen this script, but the leader has.
            var evaluated = (String) first.eval("return redis.sha1hex('return 7')");
            assertEquals(7L, first.eval("return 7"));
            assertEquals(List.of(0L), second.say("SCRIPT EXISTS " + evaluated));
            assertEquals(7L, second.say("EVALSHA " + evaluated + " 0"));
            // The new leader has not seen it, but the first node sends it along.
            moveLeadershipTo(1);
            assertEquals(7L, first.say("EVALSHA " + evaluated + " 0"));
        }
        stop();
        servers.clear();
        for (var config : configs)
            servers.add(start(config));
        moveLeadershipTo(0);
        try (var first = connect(0); var second = connect(1)) {
            assertEquals(2L, second.say("EVALSHA " + sha + " 1 k"));
            assertEquals("2", second.say("FCALL_RO get 1 k"));
            var evaluated = (String) second.eval("return redis.sha1hex('return 7')");
            second.eval("return 7");
            assertEquals("+OK", first.say("SCRIPT FLUSH"));
            assertEquals(List.of(0L, 0L), second.say("SCRIPT EXISTS " + sha + " " + evaluated));
            assertEquals("-NOSCRIPT No matching script. Please use EVAL.",
                    second.say("EVALSHA " + evaluated + " 0"));
            assertEquals("2", first.say("FCALL get 1 k"));
        }
    }
}
