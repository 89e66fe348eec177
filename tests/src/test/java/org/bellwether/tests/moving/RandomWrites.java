package org.bellwether.tests.moving;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import redis.clients.jedis.Jedis;

/// Writes of all types, in several databases, with short times to live that are renewed.
public final class RandomWrites {
    private static final int SESSIONS = 20;
    private static final int SESSION_MILLIS = 400;
    /// `#` stands for a small number, `%` for a large one, and `@` for a value.
    private static final String FORMS = """
            SET s# @|SET s# @ EX 100%|INCR n#|INCR n#|INCRBYFLOAT f# 0.#|APPEND s# @|DEL s# n#
            MSET s# @ s% @|GETEX s# PX 10000%|SETRANGE s# # @|SETBIT b# % 1|BITOP XOR b# b# b#
            PFADD p# @ @|PFCOUNT p#|PFMERGE p# p#|RENAME s# s#|COPY h# h# REPLACE|PERSIST h#
            LPUSH l# @ @ @|RPUSH l# @ @|RPOP l#|LMOVE l# l# LEFT RIGHT|LSET l# # @|LREM l# 1 v#
            LPUSH queue @ @ @ @|RPOP queue 2|LSET queue 7# @|LINSERT queue BEFORE v# @
            SADD t# @ % %|SADD t# %|SPOP t#|SUNIONSTORE t# t# t#|SMOVE t# t# v#|EXPIRE t# 100%
            HSET h# f% @|HSET h# f# @|HDEL h# f#|HINCRBY h# n #|HINCRBYFLOAT h# x 1.#|PEXPIRE h# 10000%
            HEXPIRE h# 100% FIELDS 2 f# f#|HPERSIST h# FIELDS 1 f#|HSETEX h# EX 100% FIELDS 1 f# @
            ZADD z# %.# m% -# m#|ZADD z# inf m#|ZINCRBY z# 0.# m#|ZPOPMIN z#|ZREMRANGEBYSCORE z# # #
            GEOADD g# #.# #.# m#|SORT l# ALPHA STORE sorted|RENAME z# z#|RENAME x3 x4|MOVE s# 2
            XADD x# * f @|XADD x# * f @ g @|XADD x# MAXLEN ~ 150 * f @|XTRIM x# MAXLEN 1#0
            XADD x# IDMP p# i# * f @|XGROUP CREATE x# g# 0 MKSTREAM|XGROUP DELCONSUMER x# g# c#
            XREADGROUP GROUP g# c# COUNT 3 STREAMS x# >|XAUTOCLAIM x# g# c# 0 0 COUNT 2
            EVAL redis.call('incr',KEYS[1]);redis.call('lpush',KEYS[2],'e') 2 n# l#
            EVAL local/p=redis.call('xpending',KEYS[1],'g#','-','+',1)[1];redis.call('xack',KEYS[1],'g#',p[1]) 1 x#
            EVAL local/p=redis.call('xpending',KEYS[1],'g#','-','+',1)[1];redis.call('xnack',KEYS[1],'g#','fail','ids',1,p[1]) 1 x#
            EVAL redis.call('xdel',KEYS[1],redis.call('xrevrange',KEYS[1],'+','-','count',3)[3][1]) 1 x#
            FUNCTION LOAD REPLACE #!lua/name=lib\\nredis.register_function('one',function()return/%/end)
            FUNCTION DELETE lib|SET brief% @ PX 1#|HPEXPIRE h# 1# FIELDS 1 f%""";

    private final List<String> forms = List.of(FORMS.split("[|\n]", -1));
    private final SplittableRandom random;
    private volatile boolean isRunning;
    private final AtomicLong count = new AtomicLong();
    private CompletableFuture<Void> thread = CompletableFuture.completedFuture(null);

    public RandomWrites() {
        long seed = Long.getLong("bellwether.seed", 1);
        System.out.println("RandomWrites has the seed " + seed);
        this.random = new SplittableRandom(seed);
    }

    /// Writes on a thread of its own, until [#stop].
    void start(Supplier<Jedis> servers) {
        isRunning = true;
        thread = CompletableFuture.runAsync(() -> {
            try (var server = servers.get()) {
                while (isRunning)
                    writeNext(server);
                keepSessions(server);
            }
        }, task -> Thread.ofPlatform().daemon().start(task));
    }

    void awaitMore(int writes) {
        long wanted = count.get() + writes;
        Await.until("more writes", () -> count.get() >= wanted || thread.isDone());
    }

    /// Returns when nothing is about to expire any more.
    void stop() {
        isRunning = false;
        thread.join();
    }

    public void write(Jedis server, int writes) {
        for (int i = 0; i < writes; i++)
            writeNext(server);
        keepSessions(server);
    }

    private void writeNext(Jedis server) {
        if (random.nextInt(50) == 0)
            Contents.tryTo(server, "SELECT", random.nextInt(3) == 0 ? 2 : 0);
        if (random.nextInt(4) == 0) {
            var session = "session" + random.nextInt(SESSIONS);
            Contents.tryTo(server, "INCR", session);
            Contents.tryTo(server, "PEXPIRE", session, SESSION_MILLIS);
        }
        var words = forms.get(random.nextInt(forms.size())).split(" ", -1);
        Contents.tryTo(server, Stream.of(words).map(this::filled).toArray());
        count.incrementAndGet();
    }

    private String filled(String word) {
        if (word.equals("@"))
            return random.nextInt(4) == 0
                    ? "\0ÿ" + "long".repeat(random.nextInt(60))
                    : filled("v#");
        return word.replaceAll("#(?!!)", "" + random.nextInt(5))
                .replace("%", "" + random.nextInt(1, 2_000))
                .replace('/', ' ').replace("\\n", "\n");
    }

    private static void keepSessions(Jedis server) {
        for (int database : new int[]{2, 0}) {
            Contents.tryTo(server, "SELECT", database);
            for (int i = 0; i < SESSIONS; i++)
                Contents.tryTo(server, "EXPIRE", "session" + i, 10_000);
        }
        // No other time to live is longer than this one.
        Contents.say(server, "PSETEX", "last", 30, "");
        Await.until("the end of the last brief key", () -> !server.exists("last"));
    }
}
