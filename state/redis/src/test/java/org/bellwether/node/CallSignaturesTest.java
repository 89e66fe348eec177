package org.bellwether.node;

import static org.bellwether.node.LocalCluster.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyUse;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.RedisSignature;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.StoreCall;
import org.bellwether.api.WaitForm;
import org.bellwether.node.LocalCluster.RunningNode;
import org.bellwether.redis.Calls;
import org.bellwether.redis.RedisCommands;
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
    void start(@TempDir Path directory) throws Exception {
        cluster = new LocalCluster(directory, RedisCommands.ALL, 2);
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
        public List<Bytes> keys(List<Bytes> arguments) {
            return arguments;
        }

        @Override
        public KeyUse keyUse(List<Bytes> arguments) {
            return KeyUse.updating(arguments);
        }
    }
}
