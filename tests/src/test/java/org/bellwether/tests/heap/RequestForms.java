package org.bellwether.tests.heap;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The arguments of commands, with the placeholders of [RequestGenerator].
///
/// A line has the names of commands, a colon, and their arguments. `[ … ]` is optional, `{ … }` is repeated, `#` is the number
/// of repetitions, and `a/b` is a choice.
final class RequestForms {
    private static final String FORMS = """
            bitcount: <string> [ <index> <index> BIT/BYTE ]
            bitpos: <string> 0/1 [ <index> <index> ]
            bitfield: <string> { SET/INCRBY u8/i64 <offset> <index> }
            bitfield_ro: <string> { GET u8/i64 <offset> }
            bitop: AND/OR/XOR <target> { <string> }
            getbit: <string> <offset>
            setbit: <string>/<target> <offset> 0/1

            copy: <any> <target> [ DB 1 ] [ REPLACE ]
            rename renamenx: <any> <target>
            move: <any> 1
            del unlink: { <target> }
            exists touch watch mget: { <any> }
            type persist expiretime pexpiretime pttl ttl dump memory|usage: <any>
            object|encoding object|freq object|idletime object|refcount object|revision: <any>
            expire expireat pexpire pexpireat: <any> <count>
            restore: <target> 0 <value> [ REPLACE ]
            sort sort_ro: <list>/<set>/<zset> [ BY nosort/page:*/hash:wide->* ] [ LIMIT 0 <count> ] ALPHA
            sort_ro: <list>/<set>/<zset> [ BY nosort ] { GET none/page:*/sketch:* } ALPHA
            sort: <list>/<set>/<zset> [ GET page:* ] ALPHA STORE <target>
            keys: <pattern>
            scan: 0 COUNT <count> [ MATCH <pattern> ]
            wait: 0/1/9 1
            waitaof: 0/1 0/9 1

            geoadd: <zset> { 1.5 1.5 <value> }
            geodist: <zset> <value> <value>
            geohash geopos: <zset> { <value> }
            georadius georadius_ro: <zset> 1 1 1/9999 km [ WITHCOORD WITHDIST ] [ COUNT <count> ]
            georadius: <zset> 1 1 9999 km STORE <target>
            georadiusbymember georadiusbymember_ro: <zset> 1 9999 km [ WITHHASH ] [ DESC ]
            geosearch: <zset> FROMLONLAT 1 1 BYBOX 9999 9999 km [ ASC ] [ COUNT <count> ] [ WITHCOORD ]
            geosearchstore: <target> <zset> FROMLONLAT 1 1 BYRADIUS 9999 km [ STOREDIST ]

            hgetall hkeys hvals hlen: <hash>
            hexists hget hstrlen: <hash> <value>
            hdel hmget: <hash> { <value> }
            hset hmset: <hash>/<target> { <value> <value> }
            hsetnx: <hash> <value> <value>
            hincrby hincrbyfloat: <hash> <value> <index>/<score>
            hrandfield: <hash> <index> [ WITHVALUES ]
            hscan: <hash> 0 COUNT <count> [ MATCH <pattern> ]
            hexpire hexpireat hpexpire hpexpireat: <hash> <count> FIELDS # { <value> }
            hexpiretime hpexpiretime httl hpttl hpersist hgetdel hgetex: <hash> FIELDS # { <value> }
            hsetex: <hash> PX <count> FIELDS # { <value> <value> }

            pfadd: <sketch>/<target> { <value> }
            pfcount: { <sketch> }
            pfmerge: <target> { <sketch> }

            llen: <list>
            lindex: <list> <index>
            lrange ltrim: <list> 0/<index> -1/<index>
            linsert: <list> BEFORE/AFTER <value> <value>
            lpos: <list> <value> [ RANK <index> ] COUNT <count>
            lpush lpushx rpush rpushx: <list>/<target> { <value> }
            lpop rpop: <list> <count>
            lrem lset: <list> <index> <value>
            lmove: <list> <list>/<target> LEFT RIGHT
            blmove: <list> <list>/<target> LEFT RIGHT 0.01
            rpoplpush: <list> <target>
            brpoplpush: <list> <target> 0.01
            lmpop: # { <list> } LEFT COUNT <count>
            blmpop: 0.01 # { <list> } RIGHT COUNT <count>
            blpop brpop: { <list> } 0.01

            subscribe unsubscribe pubsub|numsub: { <value> }
            psubscribe punsubscribe: { <pattern> }
            publish: <value> <value>

            eval eval_ro: <script> # { <any> } <count>
            evalsha evalsha_ro fcall fcall_ro: <value> # { <any> }
            script|load function|load: <script>

            scard smembers: <set>
            sismember: <set> <value>
            sadd srem smismember: <set>/<target> { <value> }
            smove: <set> <target> <value>
            spop: <set> <count>
            srandmember: <set> <index>
            sscan: <set> 0 COUNT <count> [ MATCH <pattern> ]
            sdiff sinter sunion: { <set> }
            sintercard: # { <set> } [ LIMIT <count> ]
            sdiffstore sinterstore sunionstore: <target> { <set> }

            zcard: <zset>
            zadd: <zset>/<target> [ GT ] { <score> <value> }
            zincrby: <zset> <score> <value>
            zscore zrank zrevrank: <zset> <value>
            zmscore zrem: <zset> { <value> }
            zpopmax zpopmin: <zset> <count>
            bzpopmax bzpopmin: { <zset> } 0.01
            zmpop: # { <zset> } MIN COUNT <count>
            bzmpop: 0.01 # { <zset> } MAX COUNT <count>
            zrandmember: <zset> <index> [ WITHSCORES ]
            zscan: <zset> 0 COUNT <count> [ MATCH <pattern> ]
            zcount zrangebyscore zremrangebyscore: <zset> -inf/<score> +inf/<score>
            zrevrangebyscore: <zset> +inf -inf [ WITHSCORES ] [ LIMIT <index> <count> ]
            zlexcount zrangebylex zremrangebylex: <zset> -/[5 +/(7
            zrevrangebylex: <zset> + - [ LIMIT <index> <count> ]
            zrange zrevrange: <zset> 0/<index> -1/<index> [ WITHSCORES ]
            zremrangebyrank: <zset> <index> <index>
            zrangestore: <target> <zset> 0 -1/<index>
            zdiff zinter zunion: # { <zset>/<set> } [ WITHSCORES ]
            zintercard: # { <zset>/<set> }
            zdiffstore zinterstore zunionstore: <target> # { <zset>/<set> }

            xlen xinfo|groups: <stream>
            xadd: <stream>/<target> [ MAXLEN <count> ] * { <value> <value> }
            xrange: <stream> -/<id> + [ COUNT <count> ]
            xrevrange: <stream> + -/<id> [ COUNT <count> ]
            xread: [ COUNT <count> ] STREAMS { <stream> } { 0/<id> }
            xreadgroup: GROUP group <value> [ COUNT <count> ] STREAMS { <stream> } { >/0 }
            xack: <stream> group { <id> }
            xdel: <stream> { <id> }
            xdelex: <stream> [ KEEPREF/DELREF/ACKED ] IDS # { <id> }
            xackdel: <stream> group [ KEEPREF/DELREF/ACKED ] IDS # { <id> }
            xnack: <stream> group SILENT/FAIL/FATAL IDS # { <id> }
            xcfgset: <stream> IDMP-DURATION 10
            xidmprecord: <stream> producer message 1-1
            xrestore: <stream> PENDING group { <id> 1 1 }
            xclaim: <stream> group <value> 0 { <id> } [ FORCE ]
            xautoclaim: <stream> group <value> 0 0 COUNT <count>
            xpending: <stream> group [ - + <count> ]
            xsetid: <stream> <id>
            xtrim: <stream> MAXLEN <count>
            xgroup|create xgroup|setid: <stream> group/<value> <id>
            xgroup|createconsumer xgroup|delconsumer: <stream> group <value>
            xgroup|destroy: <stream> <value>
            xinfo|consumers: <stream> group
            xinfo|stream: <stream> [ FULL COUNT 0/<count> ]

            get getdel getex strlen incr decr digest: <string>
            getrange substr: <string> 0/<index> -1/<index>
            lcs: <string> <string> [ IDX WITHMATCHLEN ]
            incrby decrby incrbyfloat: <string>/<target> <index>/<score>
            append getset setnx delifeq: <string>/<target> <value>
            set: <string>/<target> <value> [ GET ]
            setex psetex: <target> <count> <value>
            setrange: <string>/<target> <offset> <value>
            delex: <string> IFEQ <value>
            mset msetnx: { <target> <value> }
            msetex: # { <target> <value> } [ EX 1000 ]
            increx: <string>/<target> [ BYINT <index> ]
            """;

    private static final Map<String, List<List<String>>> BY_COMMAND = parse();

    private RequestForms() {}

    private static Map<String, List<List<String>>> parse() {
        var forms = new HashMap<String, List<List<String>>>();
        for (var line : FORMS.lines().filter(each -> !each.isBlank()).toList()) {
            var sides = line.split(": ", 2);
            for (var name : sides[0].split(" ", -1)) {
                forms.computeIfAbsent(name, _ -> new ArrayList<>())
                        .add(List.of(sides[1].split(" ", -1)));
            }
        }
        return forms;
    }

    /// Returns no forms for a command that has no line.
    static List<List<String>> of(String command) {
        return BY_COMMAND.getOrDefault(command, List.of());
    }
}
