package org.bellwether.api;

import static org.bellwether.api.KeyEffect.ADDS;
import static org.bellwether.api.KeyEffect.MOVES;
import static org.bellwether.api.KeyEffect.READS;
import static org.bellwether.api.KeyEffect.READS_AND_STORES;
import static org.bellwether.api.KeyEffect.REMOVES;
import static org.bellwether.api.KeyEffect.STORES;
import static org.bellwether.api.KeyEffect.TAKES;
import static org.bellwether.api.KeyEffect.UPDATES;
import static org.bellwether.api.KeyLayout.AFTER_STREAMS;
import static org.bellwether.api.KeyLayout.ALL;
import static org.bellwether.api.KeyLayout.ALL_BUT_LAST;
import static org.bellwether.api.KeyLayout.FIRST;
import static org.bellwether.api.KeyLayout.FIRST_AND_SECOND_COUNTS;
import static org.bellwether.api.KeyLayout.FIRST_COUNTS;
import static org.bellwether.api.KeyLayout.FIRST_TWO;
import static org.bellwether.api.KeyLayout.FROM_SECOND;
import static org.bellwether.api.KeyLayout.MEMBER_AND_STORE;
import static org.bellwether.api.KeyLayout.NONE;
import static org.bellwether.api.KeyLayout.POINT_AND_STORE;
import static org.bellwether.api.KeyLayout.SECOND;
import static org.bellwether.api.KeyLayout.SECOND_COUNTS;
import static org.bellwether.api.KeyLayout.SORTED_AND_STORE;

import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/// The commands that version 4 of the cluster's rules knows as a [StoreCall]. A node looks up its own
/// definition by the name, so the constants describe a command only for callers of this library.
///
/// @deprecated this list gets no new commands or options. `RedisCommands.call` in the library
///             `bellwether-redis` makes a [StoreCall] of any command from its name
@Deprecated
public enum RedisCommand implements RedisSignature {
    // @formatter:off
    // Hashes.
    HDEL(-3, REMOVES, FIRST),
    HEXISTS(3, READS, FIRST),
    HEXPIRE(-6, ADDS, FIRST),
    HEXPIREAT(-6, ADDS, FIRST),
    HEXPIRETIME(-5, READS, FIRST),
    HGET(3, READS, FIRST),
    HGETALL(2, READS, FIRST),
    HGETDEL(-5, TAKES, FIRST),
    HGETEX(-5, TAKES, FIRST),
    HINCRBY(4, UPDATES, FIRST),
    HINCRBYFLOAT(4, UPDATES, FIRST),
    HKEYS(2, READS, FIRST),
    HLEN(2, READS, FIRST),
    HMGET(-3, READS, FIRST),
    HMSET(-4, ADDS, FIRST),
    HPERSIST(-5, REMOVES, FIRST),
    HPEXPIRE(-6, ADDS, FIRST),
    HPEXPIREAT(-6, ADDS, FIRST),
    HPEXPIRETIME(-5, READS, FIRST),
    HPTTL(-5, READS, FIRST),
    HRANDFIELD(-2, READS, FIRST),
    HSCAN(-3, READS, FIRST),
    HSET(-4, ADDS, FIRST),
    HSETEX(-6, ADDS, FIRST),
    HSETNX(4, ADDS, FIRST),
    HSTRLEN(3, READS, FIRST),
    HTTL(-5, READS, FIRST),
    HVALS(2, READS, FIRST),

    // Lists.
    BLMOVE(6, MOVES, FIRST_TWO),
    BLMPOP(-5, TAKES, SECOND_COUNTS),
    BLPOP(-3, TAKES, ALL_BUT_LAST),
    BRPOP(-3, TAKES, ALL_BUT_LAST),
    BRPOPLPUSH(4, MOVES, FIRST_TWO),
    LINDEX(3, READS, FIRST),
    LINSERT(5, ADDS, FIRST),
    LLEN(2, READS, FIRST),
    LMOVE(5, MOVES, FIRST_TWO),
    LMPOP(-4, TAKES, FIRST_COUNTS),
    LPOP(-2, TAKES, FIRST),
    LPOS(-3, READS, FIRST),
    LPUSH(-3, ADDS, FIRST),
    LPUSHX(-3, ADDS, FIRST),
    LRANGE(4, READS, FIRST),
    LREM(4, REMOVES, FIRST),
    LSET(4, ADDS, FIRST),
    LTRIM(4, REMOVES, FIRST),
    RPOP(-2, TAKES, FIRST),
    RPOPLPUSH(3, MOVES, FIRST_TWO),
    RPUSH(-3, ADDS, FIRST),
    RPUSHX(-3, ADDS, FIRST),

    // Sets.
    SADD(-3, ADDS, FIRST),
    SCARD(2, READS, FIRST),
    SDIFF(-2, READS, ALL),
    SDIFFSTORE(-3, STORES, ALL),
    SINTER(-2, READS, ALL),
    SINTERCARD(-3, READS, FIRST_COUNTS),
    SINTERSTORE(-3, STORES, ALL),
    SISMEMBER(3, READS, FIRST),
    SMEMBERS(2, READS, FIRST),
    SMISMEMBER(-3, READS, FIRST),
    SMOVE(4, MOVES, FIRST_TWO),
    SPOP(-2, TAKES, FIRST),
    SRANDMEMBER(-2, READS, FIRST),
    SREM(-3, REMOVES, FIRST),
    SSCAN(-3, READS, FIRST),
    SUNION(-2, READS, ALL),
    SUNIONSTORE(-3, STORES, ALL),

    // Sorted sets.
    BZMPOP(-5, TAKES, SECOND_COUNTS),
    BZPOPMAX(-3, TAKES, ALL_BUT_LAST),
    BZPOPMIN(-3, TAKES, ALL_BUT_LAST),
    ZADD(-4, ADDS, FIRST),
    ZCARD(2, READS, FIRST),
    ZCOUNT(4, READS, FIRST),
    ZDIFF(-3, READS, FIRST_COUNTS),
    ZDIFFSTORE(-4, STORES, FIRST_AND_SECOND_COUNTS),
    ZINCRBY(4, UPDATES, FIRST),
    ZINTER(-3, READS, FIRST_COUNTS),
    ZINTERCARD(-3, READS, FIRST_COUNTS),
    ZINTERSTORE(-4, STORES, FIRST_AND_SECOND_COUNTS),
    ZLEXCOUNT(4, READS, FIRST),
    ZMPOP(-4, TAKES, FIRST_COUNTS),
    ZMSCORE(-3, READS, FIRST),
    ZPOPMAX(-2, TAKES, FIRST),
    ZPOPMIN(-2, TAKES, FIRST),
    ZRANDMEMBER(-2, READS, FIRST),
    ZRANGE(-4, READS, FIRST),
    ZRANGEBYLEX(-4, READS, FIRST),
    ZRANGEBYSCORE(-4, READS, FIRST),
    ZRANGESTORE(-5, STORES, FIRST_TWO),
    ZRANK(3, READS, FIRST),
    ZREM(-3, REMOVES, FIRST),
    ZREMRANGEBYLEX(4, REMOVES, FIRST),
    ZREMRANGEBYRANK(4, REMOVES, FIRST),
    ZREMRANGEBYSCORE(4, REMOVES, FIRST),
    ZREVRANGE(-4, READS, FIRST),
    ZREVRANGEBYLEX(-4, READS, FIRST),
    ZREVRANGEBYSCORE(-4, READS, FIRST),
    ZREVRANK(3, READS, FIRST),
    ZSCAN(-3, READS, FIRST),
    ZSCORE(3, READS, FIRST),
    ZUNION(-3, READS, FIRST_COUNTS),
    ZUNIONSTORE(-4, STORES, FIRST_AND_SECOND_COUNTS),

    // Streams.
    XACK(-4, REMOVES, FIRST),
    XADD(-5, ADDS, FIRST),
    XAUTOCLAIM(-6, TAKES, FIRST),
    XCLAIM(-6, TAKES, FIRST),
    XDEL(-3, REMOVES, FIRST),
    XGROUP_CREATE(-5, ADDS, SECOND),
    XGROUP_CREATECONSUMER(5, ADDS, SECOND),
    XGROUP_DELCONSUMER(5, REMOVES, SECOND),
    XGROUP_DESTROY(4, REMOVES, SECOND),
    XGROUP_SETID(-5, REMOVES, SECOND),
    XINFO_CONSUMERS(4, READS, SECOND),
    XINFO_GROUPS(3, READS, SECOND),
    XINFO_STREAM(-3, READS, SECOND),
    XLEN(2, READS, FIRST),
    XPENDING(-3, READS, FIRST),
    XRANGE(-4, READS, FIRST),
    XREAD(-4, READS, AFTER_STREAMS),
    XREADGROUP(-7, TAKES, AFTER_STREAMS),
    XREVRANGE(-4, READS, FIRST),
    XSETID(-3, ADDS, FIRST),
    XTRIM(-4, REMOVES, FIRST),

    // Places.
    GEOADD(-5, ADDS, FIRST),
    GEODIST(-4, READS, FIRST),
    GEOHASH(-2, READS, FIRST),
    GEOPOS(-2, READS, FIRST),
    GEORADIUS(-6, READS_AND_STORES, POINT_AND_STORE),
    GEORADIUS_RO(-6, READS, FIRST),
    GEORADIUSBYMEMBER(-5, READS_AND_STORES, MEMBER_AND_STORE),
    GEORADIUSBYMEMBER_RO(-5, READS, FIRST),
    GEOSEARCH(-7, READS, FIRST),
    GEOSEARCHSTORE(-8, STORES, FIRST_TWO),

    // Bitmaps.
    BITCOUNT(-2, READS, FIRST),
    BITFIELD(-2, UPDATES, FIRST),
    BITFIELD_RO(-2, READS, FIRST),
    BITOP(-4, STORES, FROM_SECOND),
    BITPOS(-3, READS, FIRST),
    GETBIT(3, READS, FIRST),
    SETBIT(4, UPDATES, FIRST),

    // HyperLogLogs.
    PFADD(-2, ADDS, FIRST),
    PFCOUNT(-2, READS, ALL),
    PFMERGE(-2, STORES, ALL),

    // Strings.
    GETRANGE(4, READS, FIRST),
    LCS(-3, READS, FIRST_TWO),

    // Keys of any type.
    DUMP(2, READS, FIRST),
    MOVE(3, TAKES, FIRST),
    RESTORE(-4, ADDS, FIRST),
    SORT(-2, READS_AND_STORES, SORTED_AND_STORE),
    SORT_RO(-2, READS, FIRST),

    // Databases.
    SWAPDB(3, REMOVES, NONE),
    /// With the option `DB`; otherwise it is a [Command.Copy].
    COPY(-3, READS_AND_STORES, FIRST_TWO),
    FLUSHDB(1, REMOVES, NONE);
    // @formatter:on

    private static final int VERSION = 4;
    private static final List<String> ZADD_OPTIONS = List.of("nx", "xx", "gt", "lt", "ch", "incr");

    private final int arity;
    private final KeyEffect effect;
    private final KeyLayout layout;

    RedisCommand(int arity, KeyEffect effect, KeyLayout layout) {
        this.arity = arity;
        this.effect = effect;
        this.layout = layout;
    }

    @Override
    public String redisName() {
        var name = name().toLowerCase(Locale.ROOT);
        return layout == SECOND ? name.replace('_', '|') : name;
    }

    @Override
    public int arity() {
        return arity;
    }

    @Override
    public boolean writes() {
        return effect != READS;
    }

    @Override
    public boolean onlyRemoves() {
        return effect == REMOVES || effect == TAKES;
    }

    @Override
    public boolean takesPayload() {
        return this == RESTORE;
    }

    @Override
    public WaitForm waitForm() {
        return switch (this) {
            case BLPOP, BRPOP, BZPOPMIN, BZPOPMAX -> WaitForm.POP;
            case BLMOVE, BRPOPLPUSH -> WaitForm.MOVE;
            case BLMPOP, BZMPOP -> WaitForm.MULTI_POP;
            case XREAD -> WaitForm.STREAM_READ;
            case XREADGROUP -> WaitForm.GROUP_READ;
            default -> WaitForm.NONE;
        };
    }

    @Override
    public int firstVersion(List<Bytes> arguments) {
        return VERSION;
    }

    @Override
    public List<Bytes> keys(List<Bytes> arguments) {
        return layout.keys(arguments);
    }

    @Override
    public KeyUse keyUse(List<Bytes> arguments) {
        var keys = keys(arguments);
        var usual = new KeyUse(effect.read(keys), effect.written(keys));
        return switch (this) {
            case ZADD -> increments(arguments) ? KeyUse.updating(keys) : usual;
            case PFMERGE -> new KeyUse(keys, usual.written());
            case BITFIELD -> onlyGets(arguments) ? KeyUse.reading(keys) : usual;
            case SORT, SORT_RO ->
                hasPattern(arguments) ? usual.with(KeyUse.Reach.READS_ANY) : usual;
            case SWAPDB -> usual.with(KeyUse.Reach.WRITES_ANY);
            case FLUSHDB -> usual.with(KeyUse.Reach.DELETES_ALL);
            default -> usual;
        };
    }

    private static boolean increments(List<Bytes> arguments) {
        return arguments.stream().skip(1)
                .takeWhile(each -> ZADD_OPTIONS.stream().anyMatch(each::isWord))
                .anyMatch(each -> each.isWord("incr"));
    }

    private static boolean onlyGets(List<Bytes> arguments) {
        for (int at = 1; at < arguments.size(); at += arguments.get(at).isWord("get") ? 3 : 2) {
            if (!arguments.get(at).isWord("get") && !arguments.get(at).isWord("overflow"))
                return false;
        }
        return true;
    }

    private static boolean hasPattern(List<Bytes> arguments) {
        return IntStream.range(1, arguments.size() - 1)
                .filter(at -> arguments.get(at).isWord("by") || arguments.get(at).isWord("get"))
                .anyMatch(at -> arguments.get(at + 1).toUtf8().contains("*"));
    }
}
