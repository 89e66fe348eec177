package org.bellwether.resp;

import static org.bellwether.resp.UsersTest.ADMIN;
import static org.bellwether.resp.UsersTest.rule;
import static org.bellwether.resp.UsersTest.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.bellwether.frontend.security.Permission;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.resp.commands.AllCommands;
import org.bellwether.resp.session.ServedCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The permissions that the commands on collections need for each of their keys.
@Timeout(60)
class CollectionPermissionsTest extends NodeFixture {

    /// A key `R` is read, `W` is written, and `B` is both.
    static final List<String> REQUESTS = CommandPermissionsTest
            .split("""
                    hdel W f, hexists R f, hexpire W 9 fields 1 f, hexpireat W 9 fields 1 f,
                    hexpiretime R fields 1 f, hget R f, hgetall R, hgetdel B fields 1 f,
                    hgetex B fields 1 f, hincrby B f 1, hincrbyfloat B f 1, hkeys R, hlen R, hmget R f,
                    hmset W f v, hpersist W fields 1 f, hpexpire W 9 fields 1 f, hpexpireat W 9 fields 1 f,
                    hpexpiretime R fields 1 f, hpttl R fields 1 f, hrandfield R, hscan R 0, hset W f v,
                    hsetex W fields 1 f v, hsetnx W f v, hstrlen R f, httl R fields 1 f, hvals R,
                    blmove B W left left 1, blmpop 1 2 B B left, blpop B B 1, brpop B B 1, brpoplpush B W 1,
                    lindex R 0, linsert W before a e, llen R, lmove B W left left, lmpop 2 B B left, lpop B,
                    lpos R e, lpush W e, lpushx W e, lrange R 0 1, lrem W 0 e, lset W 0 e, ltrim W 0 1,
                    rpop B, rpoplpush B W, rpush W e, rpushx W e,
                    sadd W m, scard R, sdiff R R, sdiffstore W R R, sinter R R, sintercard 2 R R limit 1,
                    sinterstore W R R, sismember R m, smembers R, smismember R m, smove B W m, spop B,
                    srandmember R, srem W m, sscan R 0, sunion R R, sunionstore W R R,
                    bzmpop 1 2 B B min, bzpopmax B B 1, bzpopmin B B 1, zadd W 1 incr, zadd B xx incr 0 m,
                    zcard R, zcount R 0 1, zdiff 2 R R, zdiffstore W 2 R R, zincrby B 1 m, zinter 2 R R,
                    zintercard 2 R R, zinterstore W 2 R R weights 1 2, zlexcount R - +, zmpop 2 B B min,
                    zmscore R m, zpopmax B, zpopmin B, zrandmember R, zrange R 0 1, zrangebylex R - +,
                    zrangebyscore R 0 1, zrangestore W R 0 1, zrank R m, zrem W m, zremrangebylex W - +,
                    zremrangebyrank W 0 1, zremrangebyscore W 0 1, zrevrange R 0 1, zrevrangebylex R + -,
                    zrevrangebyscore R 1 0, zrevrank R m, zscan R 0, zscore R m, zunion 2 R R,
                    zunionstore W 2 R R,
                    xack W g 1, xadd W * f v, xautoclaim B g c 0 0, xclaim B g c 0 1, xdel W 1,
                    xdelex W ids 1 1, xackdel W g ids 1 1, xnack W g fail ids 1 1, xcfgset W,
                    xidmprecord W p i 1, xrestore W message p i 1,
                    xgroup create W g $, xgroup createconsumer W g c, xgroup delconsumer W g c,
                    xgroup destroy W g, xgroup setid W g $, xinfo consumers R g, xinfo groups R,
                    xinfo stream R, xlen R, xpending R g, xrange R - +, xread count 1 streams R R 0 0,
                    xreadgroup group streams streams noack streams B B > >, xrevrange R + -, xsetid W 1,
                    xtrim W maxlen 1,
                    geoadd W 1 1 m, geodist R m n, geohash R m, geopos R m, georadius R 1 1 1 m store W,
                    georadius_ro R 1 1 1 m, georadiusbymember R m 1 m storedist W,
                    georadiusbymember_ro R m 1 m, geosearch R frommember m byradius 1 m,
                    geosearchstore W R frommember m byradius 1 m,
                    bitcount R, bitfield B get u1 0 set u1 0 1, bitfield_ro R, bitop and W R R, bitpos R 1, getbit R 0,
                    setbit B 0 1, pfadd W e, pfcount R R, pfmerge B R R, lcs R R, dump R, move B 1,
                    restore W 0 x, sort R by nosort get # store W, sort_ro R,
                    bitfield R get u1 0 overflow sat get u1 1, bitfield B overflow sat incrby u1 0 1,
                    georadiusbymember R store 1 m, georadiusbymember R storedist 1 m store W,
                    sort R by store alpha, sort R get store store W, sort R store store store W""");

    private static final CommandTable<ServedCommand> TABLE = AllCommands.table();
    /// For each kind of key, the keys for which the user has too few permissions.
    private static final Map<String, List<String>> WEAKER = Map.of("R", List.of("W"), "W",
            List.of("R"), "B", List.of("R", "W"));

    static ServedCommand row(String request) {
        return Objects.requireNonNull(TABLE.find(Arguments.of(request.split(" ", -1))), request);
    }

    @BeforeEach
    void logIn() throws Exception {
        node.set(UsersTest.with(ADMIN,
                user("tried", rule(Permission.READ, "R"), rule(Permission.WRITE, "W"),
                        rule(Permission.READ, "B"), rule(Permission.WRITE, "B"))));
        assertEquals("+OK", client.say("AUTH admin pw"));
    }

    @Test
    void memberNamedLikeAnOptionIsNoKey() throws Exception {
        assertEquals("+OK", client.say("ACL DRYRUN tried georadiusbymember R store 10 km"));
        assertEquals("+OK", client.say("AUTH tried pw"));
        assertEquals(List.of(), client.say("GEORADIUSBYMEMBER R store 10 km"));
    }

    @Test
    void eachKeyNeedsExactlyItsPermissions_andIsKnownToTheRow() throws Exception {
        for (var request : REQUESTS) {
            assertEquals("+OK", client.say("ACL DRYRUN tried " + request), request);
            var words = request.split(" ", -1);
            var positions = IntStream.range(0, words.length)
                    .filter(at -> WEAKER.containsKey(words[at])).boxed().toList();
            var found = new ArrayList<Integer>();
            row(request).spec().keys()
                    .forEach(keys -> keys.forEach(Arguments.of(words), found::add));
            assertEquals(positions, found, request);
            for (int at : positions) {
                for (var weaker : WEAKER.getOrDefault(words[at], List.of())) {
                    var changed = words.clone();
                    changed[at] = weaker;
                    var line = String.join(" ", changed);
                    assertNotEquals("+OK", client.say("ACL DRYRUN tried " + line), line);
                }
            }
        }
    }

    @Test
    void patternsOfSortNeedAllKeys_andPermissionsHoldInEveryDatabase() throws Exception {
        client.say("AUTH tried pw");
        client.say("SELECT 3");
        for (var line : List.of("SORT R BY R*", "SORT_RO R GET R*->f", "HGET W f", "GET W",
                "MGET R W", "WATCH W", "SWAPDB 0 3", "FLUSHDB", "DBSIZE"))
            assertTrue(client.say(line).toString().startsWith("-NOPERM"), line);
    }

    @Test
    void userOfOneTypeHasNoOtherCommands_andIsToldOfChanges() throws Exception {
        assertEquals("+OK", client.say("ACL SETUSER tried -@all +@list"));
        try (var tried = UsersTest.connect(node, "tried")) {
            tried.say("HELLO 3");
            tried.say("CLIENT TRACKING ON");
            assertEquals(1L, tried.say("RPUSH B a"));
            for (var line : List.of("GET B", "DEL B", "DUMP B", "SCARD B", "LLEN other"))
                assertTrue(tried.say(line).toString().startsWith("-NOPERM"), line);
            assertEquals(1L, tried.say("LLEN B"));
            client.say("RPUSH B b");
            assertEquals(List.of("push", "invalidate", List.of("B")), tried.read());
        }
    }

    @Test
    void keyspaceEventsOfOtherDatabasesShowOnlyReadableKeys() throws Exception {
        assertEquals("+OK", client.say("ACL SETUSER tried &*"));
        client.say("CONFIG SET notify-keyspace-events KEA");
        try (var tried = UsersTest.connect(node, "tried")) {
            tried.say("PSUBSCRIBE __key*");
            for (var line : List.of("SELECT 12", "SET W v", "SET R v"))
                client.say(line);
            assertEquals(List.of("pmessage", "__key*", "__keyspace@12__:R", "set"), tried.read());
            assertEquals(List.of("pmessage", "__key*", "__keyevent@12__:set", "R"), tried.read());
        }
    }
}
