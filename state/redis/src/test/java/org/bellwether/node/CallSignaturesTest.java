package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.BlockingCall;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyUse;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.RedisSignature;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.api.WaitForm;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.node.config.ClusterConfig;
import org.bellwether.node.config.MaintenanceConfig;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
import org.bellwether.request.RulesVersion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A program can give a node calls with any signature. No call that a node cannot read may reach the
/// log, because it would stop every node.
@Timeout(120)
class CallSignaturesTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private LocalCluster cluster;
    private RunningNode replica;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new LocalCluster(folder, RedisCommands.ALL, 2);
        cluster.awaitReady();
        var leader = cluster.leader();
        replica = cluster.nodes().stream().filter(node -> !node.equals(leader)).findAny()
                .orElseThrow();
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private Outcome write(Command command) {
        return replica.store.write(command, TIMEOUT).join();
    }

    private Outcome read(StoreCall call) {
        return replica.store
                .read(new Read.DefinedQuery(call, 0, 0), Consistency.LINEARIZABLE, TIMEOUT)
                .join();
    }

    private static String reply(Outcome outcome) {
        return ((Result.Output) outcome.orThrow().result()).bytes().toUtf8();
    }

    @Test
    @SuppressWarnings("deprecation")
    void callsOfTheReleasedEnumArePerformed() {
        assertEquals(":1\r\n",
                reply(write(new Command.Call(RedisCall.of(RedisCommand.HSET, "k", "f", "v")))));
        var get = new Read.Query(RedisCall.of(RedisCommand.HGET, "k", "f"), 0, 0);
        assertEquals("$1\r\nv\r\n",
                reply(replica.store.read(get, Consistency.LINEARIZABLE, TIMEOUT).join()));

        var pop = new BlockingCall(0, RedisCall.of(RedisCommand.BLPOP, "other", "q", "0"))
                .withKeys(at -> at == 1);
        var popped = new CompletableFuture<Outcome>();
        replica.loop.execute(
                () -> replica.node.store().await(pop, Consistency.LINEARIZABLE, popped::complete));
        write(new Command.Call(RedisCall.of(RedisCommand.RPUSH, "q", "job"))).orThrow();
        assertEquals("*2\r\n$1\r\nq\r\n$3\r\njob\r\n", reply(popped.join()));
    }

    @Test
    void callThatFitsNoDefinitionIsRefused() {
        // An unknown name, too few arguments, and a read that claims to write.
        for (var name : List.of("HPUT", "HSET", "HLEN")) {
            var outcome = write(new Command.DefinedCall(
                    new StoreCall(new AnyWrite(name), List.of(KEY), false)));
            assertInstanceOf(Refusal.Malformed.class,
                    assertInstanceOf(Outcome.Refused.class, outcome, name).why());
        }
        assertEquals(":0\r\n", reply(read(Calls.of("HLEN", "k"))));
    }

    @Test
    void optionOfVersion5WorksAsARead_andStaysOutOfTheLogOfVersion4(@TempDir Path other)
            throws Exception {
        cluster.close();
        cluster = new LocalCluster(other, RedisCommands.ALL, 1, ClusterConfig.DEFAULT,
                MaintenanceConfig.DEFAULT, RulesVersion.V4);
        cluster.awaitReady();
        replica = cluster.leader();
        var add = new Command.DefinedCall(Calls.of("ZADD", "k", "1", "m"));
        var rank = Calls.of("ZRANK", "k", "m", "WITHSCORE");
        var outcome = write(
                new Command.Transaction(List.of(),
                        List.of(add, new Read.DefinedQuery(rank, 0, 0))));
        assertInstanceOf(Refusal.Conflict.class,
                assertInstanceOf(Outcome.Refused.class, outcome).why());

        assertEquals(":1\r\n", reply(write(add)));
        assertEquals("*2\r\n:0\r\n$1\r\n1\r\n", reply(read(rank)));
    }

    private record AnyWrite(String name) implements RedisSignature {
        @Override
        public String redisName() {
            return name;
        }

        @Override
        public int arity() {
            return -1;
        }

        @Override
        public boolean writes() {
            return true;
        }

        @Override
        public boolean onlyRemoves() {
            return false;
        }

        @Override
        public boolean takesPayload() {
            return false;
        }

        @Override
        public WaitForm waitForm() {
            return WaitForm.NONE;
        }

        @Override
        public int firstVersion(List<Bytes> arguments) {
            return RulesVersion.V4;
        }

        @Override
        public List<Bytes> keys(List<Bytes> arguments) {
            return arguments;
        }

        @Override
        public KeyUse keyUse(List<Bytes> arguments) {
            return KeyUse.updating(arguments);
        }
    }
}
