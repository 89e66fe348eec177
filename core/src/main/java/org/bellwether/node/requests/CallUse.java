package org.bellwether.node.requests;

import static org.bellwether.api.RedisCommand.BLMOVE;
import static org.bellwether.api.RedisCommand.BLPOP;
import static org.bellwether.api.RedisCommand.BRPOP;
import static org.bellwether.api.RedisCommand.BRPOPLPUSH;
import static org.bellwether.api.RedisCommand.BZPOPMAX;
import static org.bellwether.api.RedisCommand.BZPOPMIN;
import static org.bellwether.api.RedisCommand.FLUSHDB;
import static org.bellwether.api.RedisCommand.GEOADD;
import static org.bellwether.api.RedisCommand.HDEL;
import static org.bellwether.api.RedisCommand.HEXISTS;
import static org.bellwether.api.RedisCommand.HEXPIRE;
import static org.bellwether.api.RedisCommand.HEXPIREAT;
import static org.bellwether.api.RedisCommand.HGET;
import static org.bellwether.api.RedisCommand.HGETDEL;
import static org.bellwether.api.RedisCommand.HGETEX;
import static org.bellwether.api.RedisCommand.HINCRBY;
import static org.bellwether.api.RedisCommand.HINCRBYFLOAT;
import static org.bellwether.api.RedisCommand.HLEN;
import static org.bellwether.api.RedisCommand.HMGET;
import static org.bellwether.api.RedisCommand.HMSET;
import static org.bellwether.api.RedisCommand.HPERSIST;
import static org.bellwether.api.RedisCommand.HPEXPIRE;
import static org.bellwether.api.RedisCommand.HPEXPIREAT;
import static org.bellwether.api.RedisCommand.HSET;
import static org.bellwether.api.RedisCommand.HSETEX;
import static org.bellwether.api.RedisCommand.HSETNX;
import static org.bellwether.api.RedisCommand.LINDEX;
import static org.bellwether.api.RedisCommand.LLEN;
import static org.bellwether.api.RedisCommand.LMOVE;
import static org.bellwether.api.RedisCommand.LPOP;
import static org.bellwether.api.RedisCommand.LPUSH;
import static org.bellwether.api.RedisCommand.LPUSHX;
import static org.bellwether.api.RedisCommand.LSET;
import static org.bellwether.api.RedisCommand.LTRIM;
import static org.bellwether.api.RedisCommand.MOVE;
import static org.bellwether.api.RedisCommand.PFADD;
import static org.bellwether.api.RedisCommand.RPOP;
import static org.bellwether.api.RedisCommand.RPOPLPUSH;
import static org.bellwether.api.RedisCommand.RPUSH;
import static org.bellwether.api.RedisCommand.RPUSHX;
import static org.bellwether.api.RedisCommand.SADD;
import static org.bellwether.api.RedisCommand.SCARD;
import static org.bellwether.api.RedisCommand.SETBIT;
import static org.bellwether.api.RedisCommand.SISMEMBER;
import static org.bellwether.api.RedisCommand.SMOVE;
import static org.bellwether.api.RedisCommand.SPOP;
import static org.bellwether.api.RedisCommand.SREM;
import static org.bellwether.api.RedisCommand.SWAPDB;
import static org.bellwether.api.RedisCommand.XACK;
import static org.bellwether.api.RedisCommand.XADD;
import static org.bellwether.api.RedisCommand.XCLAIM;
import static org.bellwether.api.RedisCommand.XDEL;
import static org.bellwether.api.RedisCommand.XLEN;
import static org.bellwether.api.RedisCommand.XSETID;
import static org.bellwether.api.RedisCommand.XTRIM;
import static org.bellwether.api.RedisCommand.ZADD;
import static org.bellwether.api.RedisCommand.ZCARD;
import static org.bellwether.api.RedisCommand.ZCOUNT;
import static org.bellwether.api.RedisCommand.ZINCRBY;
import static org.bellwether.api.RedisCommand.ZPOPMAX;
import static org.bellwether.api.RedisCommand.ZPOPMIN;
import static org.bellwether.api.RedisCommand.ZRANK;
import static org.bellwether.api.RedisCommand.ZREM;
import static org.bellwether.api.RedisCommand.ZSCORE;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.RedisCall;
import org.bellwether.api.RedisCommand;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Upload;

/// A command of Redis in a write, as far as the time and the memory matter that it takes.
///
/// @param isBounded whether it uses no more elements than it has arguments. Otherwise it may go through whole collections
/// @param multiplies whether its reply can be far larger than its keys, because it repeats elements or looks up other keys
public record CallUse(int database, List<Bytes> keys, int arguments, int longestArgument,
        boolean isBounded, boolean multiplies, Growth growth) {
    private static final Set<RedisCommand> BOUNDED = EnumSet.of(HDEL, HEXISTS, HEXPIRE, HEXPIREAT,
            HGET, HGETDEL, HGETEX, HINCRBY, HINCRBYFLOAT, HLEN, HMGET, HMSET, HPERSIST, HPEXPIRE,
            HPEXPIREAT, HSET, HSETEX, HSETNX, BLMOVE, BLPOP, BRPOP, BRPOPLPUSH, LINDEX, LLEN, LMOVE,
            LPUSH, LPUSHX, LSET, LTRIM, RPOPLPUSH, RPUSH, RPUSHX, SADD, SCARD, SISMEMBER, SMOVE,
            SREM, BZPOPMAX, BZPOPMIN, ZADD, ZCARD, ZCOUNT, ZINCRBY, ZRANK, ZREM, ZSCORE, GEOADD,
            XACK, XADD, XCLAIM, XDEL, XLEN, XSETID, XTRIM, SETBIT, PFADD, MOVE, SWAPDB, FLUSHDB);
    private static final Set<RedisCommand> BOUNDED_WITHOUT_COUNT = EnumSet.of(LPOP, RPOP, SPOP,
            ZPOPMAX, ZPOPMIN);

    /// Returns the calls in a command; none for a usual `SET`.
    public static List<CallUse> of(Command command) {
        if (command instanceof Command.Single) return List.of();
        var uses = new ArrayList<CallUse>(1);
        add(0, command, uses);
        return uses;
    }

    private static void add(int database, StoreRequest request, List<CallUse> uses) {
        switch (request) {
            case Command.Call(var call) -> uses.add(of(database, call));
            case Read.Query query -> uses.add(of(database, query.call()));
            case Command.Copy copy ->
                uses.add(new CallUse(database, copy.keys(), 0, 0, false, false,
                        new Growth.Stores(List.of(copy.from()), copy.to())));
            case Command.Rename rename ->
                uses.add(withoutWork(database, new Growth.Renames(rename.from(), rename.to())));
            case Upload.Finish _ ->
                uses.add(withoutWork(database, new Growth.Unknown()));
            case Command.InDatabase(int other, var command) -> add(other, command, uses);
            case Read.InDatabase(int other, var read) -> add(other, read, uses);
            case Command.Transaction(var _, var steps) ->
                steps.forEach(step -> add(database, step, uses));
            default -> {
            }
        }
    }

    private static CallUse withoutWork(int database, Growth growth) {
        return new CallUse(database, List.of(), 0, 0, true, false, growth);
    }

    private static CallUse of(int database, RedisCall call) {
        int arguments = call.arguments().size();
        int longest = 0;
        long bytes = 0;
        for (var argument : call.arguments()) {
            longest = Math.max(longest, argument.length());
            bytes += argument.length();
        }
        var keys = call.keys();
        return new CallUse(database, keys, arguments, longest,
                BOUNDED.contains(call.command())
                        || arguments == 1 && BOUNDED_WITHOUT_COUNT.contains(call.command()),
                multiplies(call), Growth.of(call, keys, bytes));
    }

    private static boolean multiplies(RedisCall call) {
        var arguments = call.arguments();
        return switch (call.command()) {
            case SORT, SORT_RO -> arguments.stream()
                    .anyMatch(each -> each.length() == 3 && each.toUtf8().equalsIgnoreCase("get"));
            case HRANDFIELD, SRANDMEMBER, ZRANDMEMBER ->
                arguments.size() > 1 && arguments.get(1).toUtf8().startsWith("-");
            default -> false;
        };
    }
}
