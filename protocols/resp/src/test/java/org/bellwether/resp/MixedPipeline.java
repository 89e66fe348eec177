package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/// Random reads, writes, scripts, transactions and messages on a few keys, so that most replies
/// depend on the order. Unlike those of a [Pipeline], all replies must equal Redis's exactly, and
/// few requests run alone. Most keys begin with `app:`, and most channels with `news:`.
public final class MixedPipeline {
    private static final String DELETE_ALL = "DEL app:0 app:1 app:2 app:n app:h app:l app:z";
    /// In all requests, `$k` stands for the key of a string, and `$v` for a value.
    private static final List<String> READS = List.of("GET $k", "GET $k", "GET app:n",
            "MGET $k app:n $k", "EXISTS $k $k", "STRLEN $k", "TYPE $k", "HGETALL app:h",
            "LRANGE app:l 0 -1", "ZRANGE app:z 0 -1 WITHSCORES", "GET other",
            "EVAL_RO return(redis.call('get',KEYS[1])) 1 $k",
            "EVAL return(redis.call('get',KEYS[1])) 1 app:n");
    private static final List<String> WRITES = List.of("SET $k $v", "SET $k $v NX", "SET $k $v GET",
            "SET $k $v EX 9000", "MSET $k $v $k $v", "APPEND $k $v", "INCR app:n", "DEL $k",
            "GETDEL $k", "GETEX $k EX 8000", "GETEX $k PERSIST", "EXPIRE $k 7000", "RENAME $k $k",
            "HSET app:h f $v", "HDEL app:h f", "RPUSH app:l $v", "LPOP app:l", "ZINCRBY app:z 1 m",
            "ZPOPMIN app:z", "SET other $v XX", "EVAL return(redis.call('incr',KEYS[1])) 1 app:n",
            "EVAL return(redis.call('getset',KEYS[1],ARGV[1])) 1 $k $v",
            "EVAL return(redis.call('exists',KEYS[1])==1)and(redis.call('del',KEYS[1])) 1 $k");
    private static final List<String> OTHERS = List.of("PUBLISH news:a $v", "PUBLISH news:b $v",
            "PUBLISH news:a $v", "PUBLISH other $v", "PING", "ECHO $v", "SELECT 0", "SELECT 1",
            "EVAL redis.call('publish','news:a',ARGV[1]) 0 $v");
    private static final List<String> INVALID = List.of("GET", "NOSUCH a", "SET $k $v EX never",
            "INCR $k", "LLEN $k", "GET app:l", "SELECT -1", "PUBLISH news:a",
            "EVALSHA " + "0".repeat(40) + " 0");

    private final SplittableRandom random;
    private final List<String> requests = new ArrayList<>();
    /// The index in `requests` for each reply.
    private final List<Integer> answered = new ArrayList<>();
    private final boolean hasLargeValues;

    private MixedPipeline(long seed) {
        random = new SplittableRandom(seed);
        hasLargeValues = seed % 5 == 0;
        add("UNWATCH; SELECT 1; " + DELETE_ALL + "; SELECT 0; " + DELETE_ALL);
        for (int i = random.nextInt(5, 80); i > 0; i--)
            addNext();
        add("MGET app:0 app:1 app:2 app:n");
    }

    /// Sends the pipeline of this seed to a node and to Redis, and compares the replies.
    public static void assertSameReplies(long seed, RespClient ours, RespClient theirs)
            throws IOException {
        var pipeline = new MixedPipeline(seed);
        var text = String.join("; ", pipeline.requests);
        var expected = theirs.lines(text).read(pipeline.answered.size()).iterator();
        ours.lines(text);
        for (int index : pipeline.answered) {
            var their = expected.next();
            var our = ours.read();
            assertTrue(their.equals(our), () -> "seed " + seed + ": " + pipeline.describe(index)
                    + "\nRedis: " + Talk.shown(their) + "\n here: " + Talk.shown(our));
        }
    }

    private String describe(int lastIndex) {
        return String.join("; ", requests.subList(0, lastIndex + 1)).replaceAll("_{2,}", "…");
    }

    private void addNext() {
        switch (random.nextInt(40)) {
            case 0, 1, 2, 3 -> addTransaction();
            case 4 -> {
                add("WATCH $k app:n; " + command());
                addTransaction();
            }
            case 5 -> addUnanswered("CLIENT REPLY SKIP; " + command());
            case 6 -> {
                addUnanswered("CLIENT REPLY OFF; " + command() + "; " + command());
                add("CLIENT REPLY ON");
            }
            case 7 -> add(pick(List.of("EXEC", "DISCARD", "UNWATCH")));
            default -> add(command());
        }
    }

    private void addTransaction() {
        add("MULTI");
        for (int i = random.nextInt(5); i > 0; i--)
            add(command());
        add(random.nextInt(6) == 0 ? "DISCARD" : "EXEC");
    }

    private String command() {
        return pick(random.nextInt(15) == 0
                ? INVALID
                : pick(List.of(READS, READS, WRITES, WRITES, OTHERS)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void add(String lines) {
        int first = requests.size();
        addUnanswered(lines);
        IntStream.range(first, requests.size()).forEach(answered::add);
    }

    private void addUnanswered(String lines) {
        for (var line : RespClient.split(lines)) {
            var words = new ArrayList<>(List.of(line.split(" ", -1)));
            words.replaceAll(word -> switch (word) {
                case "$k" -> "app:" + random.nextInt(3);
                case "$v" -> value();
                default -> word;
            });
            requests.add(String.join(" ", words));
        }
    }

    /// A few large values exceed the limits of a sequence and of its reply.
    private String value() {
        int paddingMax = hasLargeValues && random.nextInt(4) == 0 ? 300_000 : 40;
        return "v" + requests.size() + "_".repeat(random.nextInt(paddingMax));
    }
}
