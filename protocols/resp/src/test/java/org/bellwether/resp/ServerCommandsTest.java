package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Locale;
import org.bellwether.resp.commands.AllCommands;
import org.bellwether.testing.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Tests `CONFIG`, `INFO` and `COMMAND`.
@Timeout(120)
class ServerCommandsTest extends CommandFixture {
    @Test
    void configGetAndSet() throws Exception {
        expect(List.of("appendonly", "yes"), "CONFIG GET appendonly");
        expect(List.of("appendonly", "yes", "save", ""), "CONFIG GET SAVE appendonly");
        expect(List.of(), "CONFIG GET nope");
        expect(List.of("hash-max-listpack-entries", "512", "hash-max-ziplist-entries", "512"),
                "CONFIG GET hash-max-*-entries");
        expect("+OK", "CONFIG SET databases 16");
        expect("-ERR CONFIG SET failed (possibly related to argument 'databases') - can't set"
                + " immutable config", "CONFIG SET databases 5");
        expect("-ERR Unknown option or number of arguments for CONFIG SET - 'nope'",
                "CONFIG SET nope 5");
        for (var value : List.of("x", "1.5", "05", "99999999999999999999")) {
            expect("-ERR CONFIG SET failed (possibly related to argument 'timeout') - argument"
                    + " couldn't be parsed into an integer", "CONFIG SET timeout " + value);
        }
        expect("-ERR CONFIG SET failed (possibly related to argument 'TIMEOUT') - duplicate"
                + " parameter", "CONFIG SET timeout x TIMEOUT 5");
        expect("-ERR CONFIG SET failed (possibly related to argument 'databases') - duplicate"
                + " parameter", "CONFIG SET databases 16 databases 16");
        expect("-ERR CONFIG SET failed (possibly related to argument 'timeout') - argument must be"
                + " between 0 and 2147483647 inclusive", "CONFIG SET timeout -1");
        expect("+OK", "CONFIG RESETSTAT");
    }

    @Test
    void infoSections() throws Exception {
        node.amongThree();
        var all = text("INFO");
        assertTrue(all.contains("# Server\r\nredis_version:7.4.0\r\n"), all);
        assertTrue(all.contains("\r\n\r\n# Replication\r\nrole:master\r\n"), all);
        assertTrue(all.contains("\r\nloading:0\r\n"), all);
        var some = text("INFO REPLICATION cluster");
        assertFalse(some.contains("# Server"), some);
        assertTrue(some.contains("connected_slaves:2\r\n") && some.contains("cluster_enabled:0"),
                some);
        // Lettuce ignores a replica with offset 0.
        assertTrue(some.contains("master_repl_offset:10\r\n"), some);
        expect("", "INFO nope");
        loseLeadership();
        assertTrue(text("INFO replication").contains(
                "role:slave\r\nmaster_host:10.0.0.2\r\nmaster_port:6400\r\nmaster_link_status:up\r\n"));
    }

    @Test
    void infoCountsLookupsErrorsAndExpiredKeys() throws Exception {
        client.say("SET a 1");
        client.say("GET a");
        client.say("MGET a b c");
        client.say("NOPE");
        client.say("SET short 1 PX 1");
        Await.until("the expiry", () -> !text("INFO stats").contains("expired_keys:0"));
        var stats = text("INFO stats");
        for (var line : List.of("keyspace_hits:2", "keyspace_misses:2", "total_error_replies:1",
                "expired_keys:1"))
            assertTrue(stats.contains("\r\n" + line + "\r\n"), stats);
    }

    /// The fields that `redis-cli --stat` shows.
    @Test
    void infoCountsKeysAndBlockedClients() throws Exception {
        expect("# Keyspace\r\n", "INFO keyspace");
        client.say("MSET a 1 b 2");
        expect("# Keyspace\r\ndb0:keys=2,expires=0,avg_ttl=0\r\n", "INFO keyspace");
        assertTrue(text("INFO clients").contains("\r\nblocked_clients:0\r\n"));
        try (var other = node.connect(); var listener = node.connect()) {
            listener.say("SUBSCRIBE c");
            other.say("SET a 1");
            other.line("WAIT 5 0");
            Await.eagerly("it to be seen", () -> {
                try {
                    return text("INFO clients").contains("\r\nblocked_clients:1\r\n");
                } catch (Exception broken) {
                    throw new AssertionError(broken);
                }
            });
            assertTrue(text("INFO clients").contains("\r\npubsub_clients:1\r\n"));
            assertTrue(text("INFO stats").contains("\r\npubsub_channels:1\r\n"));
        }
    }

    /// Clients use the list to check for features.
    @Test
    void commandListsOnlyServedCommands() throws Exception {
        var names = (List<?>) client.say("COMMAND LIST");
        for (var name : names) {
            var row = (List<?>) ((List<?>) client.say("COMMAND INFO " + name)).getFirst();
            assertEquals(name, row.getFirst());
        }
        assertTrue(names.contains("get") && names.contains("client|kill"), names::toString);
        expect((long) ((List<?>) client.say("COMMAND")).size(), "COMMAND COUNT");
        expect(List.of("a", "b"), "COMMAND GETKEYS MSET a 1 b 2");
    }

    @Test
    void everyCommandWithSubcommandsHasHelp() throws Exception {
        for (var row : AllCommands.table().list()) {
            if (row.subcommands().isEmpty()) continue;
            var name = row.name().toUpperCase(Locale.ROOT);
            var lines = (List<?>) client.say(name + " HELP");
            assertEquals("+" + name + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
                    lines.getFirst());
            assertEquals(List.of("+HELP", "+    Print this help."),
                    lines.subList(lines.size() - 2, lines.size()));
            assertEquals(1 + 2 * row.subcommands().list().size(), lines.size(), name);
        }
        expect("-ERR wrong number of arguments for 'client|help' command", "CLIENT HELP me");
    }

    @Test
    void configKnowsOldNames() throws Exception {
        expect(List.of("slave-read-only", "no"), "CONFIG GET slave-read-only");
        expect(List.of("replica-priority", "100", "slave-priority", "100"), "CONFIG GET *priority");
        expect(List.of("slave-serve-stale-data", "no"), "CONFIG GET slave-serve-*");
        expect("+OK", "CONFIG SET slave-read-only no");
    }
}
