package org.bellwether.node.requests;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.RedisCall;

/// How a [CallUse] makes keys larger. A short command can store a large result, and the leader must know that before it
/// appends the next one.
public sealed interface Growth {
    /// It makes no key larger.
    Growth NONE = new Adds(List.of(), 0);

    /// Adds its arguments to these keys.
    record Adds(List<Bytes> keys, long bytes) implements Growth {}

    /// Stores a result that is made of the sources.
    record Stores(List<Bytes> sources, Bytes target) implements Growth {}

    /// Stores a result of at most this size, whatever the keys hold.
    record Creates(Bytes target, long bytes) implements Growth {}

    /// Fills a string with zeros up to this length.
    record Extends(Bytes target, long length) implements Growth {}

    /// Gives a value another name, or moves it to another database.
    record Renames(Bytes source, Bytes target) implements Growth {}

    /// Afterwards, any key may hold a large value.
    record Unknown() implements Growth {}

    /// @param bytes size of all arguments
    static Growth of(RedisCall call, List<Bytes> keys, long bytes) {
        return switch (call.command()) {
            case SDIFFSTORE, SINTERSTORE, SUNIONSTORE, ZDIFFSTORE, ZINTERSTORE, ZUNIONSTORE,
                    ZRANGESTORE, GEOSEARCHSTORE, GEORADIUS, GEORADIUSBYMEMBER, BITOP, PFMERGE, SORT,
                    COPY ->
                ofStore(call);
            // The payload may be compressed to about a hundredth.
            case RESTORE -> new Creates(keys.getFirst(), 100 * bytes);
            case SETBIT, BITFIELD -> new Extends(keys.getFirst(), lengthReached(call.arguments()));
            case MOVE -> new Renames(keys.getFirst(), keys.getFirst());
            case SWAPDB -> new Unknown();
            case HSET, HMSET, HSETEX, HSETNX, LINSERT, LPUSH, LPUSHX, LSET, RPUSH, RPUSHX, SADD,
                    ZADD, ZINCRBY, GEOADD, XADD ->
                new Adds(keys, bytes);
            default -> NONE;
        };
    }

    private static Growth ofStore(RedisCall call) {
        var written = call.writtenKeys();
        if (written.isEmpty()) return NONE;
        return call.readsOtherKeys()
                ? new Creates(written.getLast(), Long.MAX_VALUE)
                : new Stores(call.readKeys(), written.getLast());
    }

    /// An offset follows the key of `SETBIT`, or a type such as `u8`. With `#`, it counts fields of at most 8 bytes.
    private static long lengthReached(List<Bytes> arguments) {
        long length = 0;
        for (int i = 1; i < arguments.size(); i++) {
            if (i > 1 && !isWrittenField(arguments.get(i - 2), arguments.get(i - 1))) continue;
            var offset = arguments.get(i).array();
            boolean countsFields = offset.length > 0 && offset[0] == '#';
            long number = number(offset, countsFields ? 1 : 0);
            length = Math.max(length, countsFields ? number * Long.BYTES : number / Byte.SIZE);
        }
        return length;
    }

    private static boolean isWrittenField(Bytes action, Bytes type) {
        var word = type.array();
        return word.length > 1 && (word[0] == 'i' || word[0] == 'u') && word[1] <= '9'
                && !action.toUtf8().equalsIgnoreCase("get");
    }

    /// Returns 0 if the text does not begin with a digit; the command then fails.
    private static long number(byte[] text, int from) {
        long number = 0;
        for (int at = from; at < text.length && text[at] >= '0' && text[at] <= '9'; at++)
            number = Math.min(10 * number + text[at] - '0', 1L << Integer.SIZE);
        return number;
    }
}
