package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.bellwether.api.Outcome;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.resp.config.RespConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests the commands that concern the leader and its replicas, such as `ROLE`, `SENTINEL` and `WAIT`.
@Timeout(120)
class ReplicationCommandsTest extends CommandFixture {
    @Override
    RealNode newNode() throws Exception {
        return new RealNode().amongThree();
    }

    /// The real node has no successor.
    private void acceptTransfers() {
        node.store(it -> it.outcome = new Outcome.Applied(Result.Done.DONE, Revision.NONE));
    }

    @Test
    void roleAndReplication() throws Exception {
        node.cluster(it -> it.replicasApplied = 7);
        expect(List.of("master", 10L,
                List.of(List.of("10.0.0.2", "6400", "7"), List.of("10.0.0.3", "6400", "7"))),
                "ROLE");
        var info = text("INFO replication");
        for (var line : List.of("connected_slaves:2",
                "slave0:ip=10.0.0.2,port=6400,state=online,offset=7,lag=0",
                "slave1:ip=10.0.0.3,port=6400,state=online,offset=7,lag=0")) {
            assertTrue(info.contains("\r\n" + line + "\r\n"), info);
        }
        loseLeadership();
        expect(List.of("slave", "10.0.0.2", 6400L, "connected", 10L), "ROLE");
        node.cluster(it -> it.hasLeader = false);
        expect(List.of("slave", "", 0L, "connect", 10L), "ROLE");
        assertTrue(text("INFO replication").contains("role:slave\r\nmaster_link_status:down\r\n"));
    }

    @Test
    void sentinelCommands() throws Exception {
        expect(List.of("10.0.0.1", "6400"), "SENTINEL get-master-addr-by-name mymaster");
        var id = "0000000000000007000000000000000100000000";
        expect(id, "SENTINEL MYID");
        expect(List.of("name", "any", "ip", "10.0.0.1", "port", "6400", "runid", id, "flags",
                "master", "role-reported", "master", "config-epoch", "3", "num-slaves", "2",
                "num-other-sentinels", "2", "quorum", "2"), "SENTINEL MASTER any");
        assertEquals(1, ((List<?>) client.say("SENTINEL MASTERS")).size());
        var replicas = (List<?>) client.say("SENTINEL REPLICAS mymaster");
        assertTrue(replicas.getFirst().toString().startsWith("[name, 10.0.0.2:6400, ip, 10.0.0.2,"
                + " port, 6400, runid, "), replicas::toString);
        assertTrue(replicas.toString().contains("flags, slave,"), replicas::toString);
        expect(replicas, "SENTINEL slaves mymaster");
        assertEquals(2, ((List<?>) client.say("SENTINEL SENTINELS mymaster")).size());
        assertTrue(text("SENTINEL CKQUORUM mymaster").startsWith("+OK 3 usable"));
        acceptTransfers();
        expect("+OK", "SENTINEL FAILOVER mymaster");
        assertEquals(List.of("Transfer"), node.asked());
        client.say("HELLO 3");
        var asMap = (List<?>) client.say("SENTINEL MASTER mymaster");
        assertEquals("map", asMap.getFirst());
    }

    @Test
    void nodesWithoutAnAddressForRedisAreLeftOut() throws Exception {
        node.cluster(it -> it.isThirdListening = false);
        assertEquals(1, ((List<?>) client.say("SENTINEL REPLICAS mymaster")).size());
        node.cluster(it -> it.hasLeader = false);
        expect("null array", "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster");
        var master = client.say("SENTINEL MASTER mymaster").toString();
        assertTrue(master.contains("ip, 10.0.0.1, port, 6400,") && master.contains("s_down"),
                master);
        assertEquals(1, ((List<?>) client.say("SENTINEL REPLICAS mymaster")).size());
    }

    /// The node may be cut off, so its clients must ask the next Sentinel.
    @Test
    void nodeWithoutALeaderDirectsNoClient() throws Exception {
        loseLeadership();
        node.cluster(it -> it.hasLeader = false);
        expect("null array", "SENTINEL get-master-addr-by-name mymaster");
        for (var question : List.of("MASTERS", "REPLICAS mymaster", "SLAVES mymaster")) {
            for (var listed : (List<?>) client.say("SENTINEL " + question))
                assertTrue(listed.toString().contains("s_down"), listed::toString);
        }
    }

    @Test
    void nodeThatHearsNothingFromItsLeaderNamesNoMaster() throws Exception {
        loseLeadership();
        node.cluster(it -> it.toldAgo = Duration.ofSeconds(5));
        // After a long election, the new leader serves before its first status arrives.
        expect(List.of("10.0.0.2", "6400"), "SENTINEL get-master-addr-by-name mymaster");
        node.cluster(it -> it.silent.add(2));
        expect("null array", "SENTINEL get-master-addr-by-name mymaster");
    }

    @Test
    void sentinelListsTheMasterByItsConfiguredName() throws Exception {
        var roles = new RespConfig.Roles("cache", false, false);
        try (var named = new RealNode(RespConfig.DEFAULT.withRoles(roles), RealNode.BOUNDS);
                var asking = named.connect()) {
            var masters = (List<?>) asking.say("SENTINEL MASTERS");
            assertEquals(List.of("cache", "mymaster"),
                    masters.stream().map(each -> ((List<?>) each).get(1)).toList());
        }
        for (var name : List.of("", "a b", "\u00e4", "x".repeat(257)))
            assertThrows(IllegalArgumentException.class,
                    () -> new RespConfig.Roles(name, false, false));
    }

    /// StackExchange.Redis looks for the leader only at a server that says so.
    @Test
    void portForSentinelClientsSaysWhatItIs() throws Exception {
        var roles = new RespConfig.Roles("mymaster", false, true);
        try (var sentinel = new RealNode(RespConfig.DEFAULT.withRoles(roles), RealNode.BOUNDS);
                var asking = sentinel.connect()) {
            assertTrue(
                    ((String) asking.say("INFO server")).contains("\r\nredis_mode:sentinel\r\n"));
            assertTrue(asking.say("HELLO").toString().contains("mode, sentinel"));
            assertEquals(List.of("10.0.0.1", "6400"),
                    asking.say("SENTINEL get-master-addr-by-name mymaster"));
        }
    }

    @Test
    void everyNodeCanCallItselfMaster_exceptToSentinelClients() throws Exception {
        var roles = new RespConfig.Roles("mymaster", true, false);
        try (var other = new RealNode(RespConfig.DEFAULT.withRoles(roles), RealNode.BOUNDS);
                var earlier = other.connect()) {
            earlier.say("PING");
            other.cluster(it -> it.leads = false);
            try (var asking = other.connect()) {
                assertEquals("slave", ((List<?>) asking.say("ROLE")).getFirst());
                assertTrue(asking.say("HELLO").toString().contains("role, master"));
                var info = (String) asking.say("INFO replication");
                assertTrue(info.contains("\r\nrole:master\r\nconnected_slaves:0\r\n"), info);
                assertEquals("+OK", asking.say("SET a 1"));
            }
        }
    }

    @Test
    void waitCountsReplicasWithTheWrite() throws Exception {
        node.cluster(it -> it.replicasApplied = 10);
        expect(2L, "WAIT 2 0");
        client.say("SET a 1");
        // An acknowledged write is on two disks of three.
        expect(1L, "WAIT 1 0");
        expect(1L, "WAIT 2 30");
        client.line("WAIT 2 0");
        node.cluster(it -> it.replicasApplied = 100);
        assertEquals(2L, client.read());
        expect(List.of(1L, 2L), "WAITAOF 1 2 0");
        for (var line : List.of("MULTI", "WAIT 9 0", "WAITAOF 1 9 0", "WAITAOF 2 9 0"))
            client.say(line);
        expect(List.of(2L, List.of(1L, 2L),
                "-ERR value is out of range, value must between 0 and 1"), "EXEC");
        expect("-ERR value is out of range, value must between 0 and 1", "WAITAOF 2 2 0");
        expect("-ERR timeout is negative", "WAIT 1 -1");
        expect("-ERR timeout is not an integer or out of range", "WAIT 1 x");
    }

    /// Without earlier writes, `WAIT` counts the replicas that are online and have caught up.
    @Test
    void waitIgnoresDeadReplicas() throws Exception {
        expect(0L, "WAIT 2 20");
        node.cluster(it -> it.replicasApplied = 10);
        expect(2L, "WAIT 2 0");
        node.cluster(it -> it.silent.add(3));
        expect(1L, "WAIT 2 20");
        expect(List.of(1L, 1L), "WAITAOF 1 2 20");
    }

    @Test
    void blockedWaitContinuesWhenLeadershipIsLost() throws Exception {
        client.say("SET a 1");
        client.line("WAIT 2 0");
        loseLeadership();
        node.cluster(it -> it.replicasApplied = 100);
        assertEquals(2L, client.read());
    }

    @Test
    void leadershipCanOnlyBeTransferred() throws Exception {
        expect("+OK", "REPLICAOF NO ONE");
        expect("+OK", "SLAVEOF no one");
        assertTrue(
                text("REPLICAOF 127.0.0.1 6379").startsWith("-ERR the cluster elects its leader"));
        acceptTransfers();
        expect("+OK", "FAILOVER");
        expect("+OK", "FAILOVER TIMEOUT 100");
        expect("-ERR No failover in progress.", "FAILOVER ABORT");
        expect("-ERR syntax error", "FAILOVER NOW");
        expect("-ERR syntax error", "FAILOVER FORCE");
        expect("+OK", "FAILOVER TO 10.0.0.2 6400 FORCE TIMEOUT 100");
        expect("-ERR FAILOVER target HOST and PORT is not a replica.", "FAILOVER TO 1.2.3.4 5");
    }
}
