package org.bellwether.redis.collection;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.bellwether.machine.number.Integers;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.StoredCollection;
import org.bellwether.machine.tree.Element;
import org.bellwether.redis.command.CallReply;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.glob.Glob;
import org.bellwether.redis.toolkit.CommandError;
import org.jspecify.annotations.Nullable;

/// The cursor and the options of `HSCAN`, `SSCAN` or `ZSCAN`. The cursor is the next hash in the [HashOrder].
///
/// A handler takes a [#page] of a large collection, or all elements of a compact one that it [#matches]. Then it calls
/// [#beginReply] and writes them.
public final class ElementScan {
    private static final int DEFAULT_COUNT = 10;
    private static final long CURSOR_MAX = 0xFFFFFFFFL;
    /// A page ends after this much work or data, whatever `COUNT` says, so that its reply stays within the limits.
    private static final long PAGE_STEPS_MAX = 300_000;
    private static final long PAGE_BYTES_MAX = 1 << 20;
    private static final int ELEMENT_STEPS = 4;
    private static final int PATTERN_STEPS = 200;
    /// A range of three bytes in a pattern marks up to 256 bytes.
    private static final int PATTERN_BYTE_STEPS = 8;
    /// Bytes of a name that one step matches, for each word of the pattern's state.
    private static final int MATCH_STEP_BYTES = 8;

    private final Invocation call;
    private final StoredCollection collection;
    private final long cursor;
    private long count = DEFAULT_COUNT;
    private @Nullable Glob pattern;
    private long nextCursor;
    private boolean hasValues = true;

    private ElementScan(Invocation call, StoredCollection collection, long cursor) {
        this.call = call;
        this.collection = collection;
        this.cursor = cursor;
    }

    /// Checks the arguments and the key, in the same order as Redis.
    ///
    /// @return null if the key is absent. The reply is then written
    public static @Nullable ElementScan begin(Invocation call, ValueType type) {
        long cursor = parseCursor(call);
        var collection = call.keys().find(call.key(1), type);
        if (collection == null) {
            beginReply(call.reply(), 0, 0);
            return null;
        }
        var scan = new ElementScan(call, collection, cursor);
        scan.parseOptions();
        // Redis returns a small set whole, and programs forget to follow the cursor.
        if (type == ValueType.SET && !call.isReplayOfVersion4()
                && collection.tree().size() <= CollectionRow.LISTPACK_MEMBERS_MAX)
            scan.count = CollectionRow.LISTPACK_MEMBERS_MAX;
        return scan;
    }

    /// Accepts what Redis does: also leading spaces and a sign, but no plain negative number.
    private static long parseCursor(Invocation call) {
        call.work().add(call.raw(2).length / MATCH_STEP_BYTES);
        var text = call.text(2);
        int end = text.indexOf(0);
        if (end >= 0) text = text.substring(0, end);
        if (call.isReplayOfVersion4()) {
            if (text.isEmpty()) return 0;
        } else {
            var plain = text.startsWith("-") ? Integers.parse(call.raw(2)) : null;
            if (plain != null) throw new CommandError("ERR invalid cursor");
            text = text.stripLeading();
        }
        boolean isNegative = text.startsWith("-") && !text.startsWith("-+");
        try {
            long number = Long.parseUnsignedLong(isNegative ? text.substring(1) : text);
            return isNegative ? -number : number;
        } catch (NumberFormatException invalid) {
            throw new CommandError("ERR invalid cursor");
        }
    }

    private void parseOptions() {
        byte[] match = null;
        for (int i = 3; i < call.count(); i += 2) {
            if (call.isOptionSinceV5(i, "novalues") || call.isOptionSinceV5(i, "noscores")) {
                requireType(i--);
                hasValues = false;
                continue;
            }
            if (i + 1 == call.count()) throw CommandError.syntax();
            if (call.is(i, "count")) {
                count = call.integer(i + 1);
                if (count < 1) throw CommandError.syntax();
            } else if (call.is(i, "match")) {
                match = call.is(i + 1, "*") ? null : call.raw(i + 1);
            } else {
                throw CommandError.syntax();
            }
        }
        if (match == null) return;
        call.work().add(PATTERN_STEPS + (long) PATTERN_BYTE_STEPS * match.length);
        pattern = Glob.compile(match);
        if (pattern == null) throw new CommandError(Glob.TOO_LONG.error());
    }

    private void requireType(int option) {
        if (call.is(option, "novalues") && collection.type() != ValueType.HASH)
            throw new CommandError("ERR NOVALUES option can only be used in HSCAN");
        if (call.is(option, "noscores") && collection.type() != ValueType.ZSET)
            throw new CommandError("ERR NOSCORES option can only be used in ZSCAN");
    }

    /// Whether each name in the reply is followed by its value or its score.
    public boolean hasValues() {
        return hasValues;
    }

    public StoredCollection collection() {
        return collection;
    }

    public boolean matches(byte[] name) {
        if (pattern == null) return true;
        call.work().add(1 + (long) name.length * pattern.steps() / MATCH_STEP_BYTES);
        return pattern.matches(name);
    }

    /// Returns the matching elements of the next page, each with its name as its key.
    ///
    /// @param prefix of the keys that are in [HashOrder]
    public List<Element> page(byte prefix) {
        return page(prefix, _ -> true);
    }

    /// Like [#page(byte)], but only with the elements that pass a test, whose work counts for the page.
    public List<Element> page(byte prefix, Predicate<Element> test) {
        var page = new ArrayList<Element>();
        if (cursor < 0 || cursor > CURSOR_MAX) return page;
        var tree = collection.tree();
        long stepsEnd = call.work().steps() + PAGE_STEPS_MAX;
        long left = count;
        long bytes = 0;
        long lastHash = -1;
        var at = tree.at(tree.rank(HashOrder.key(prefix, (int) cursor, Element.NONE)));
        for (; at.isValid(); at.next()) {
            call.work().add(ELEMENT_STEPS);
            var key = at.key();
            if (key[0] != prefix) break;
            long hash = HashOrder.hashIn(key);
            boolean isFull = left-- <= 0 || bytes > PAGE_BYTES_MAX
                    || call.work().steps() > stepsEnd;
            if (isFull && hash != lastHash) {
                nextCursor = hash;
                break;
            }
            lastHash = hash;
            var name = HashOrder.name(key);
            if (!matches(name)) continue;
            var value = at.value();
            bytes += name.length + value.length;
            var element = new Element(name, value);
            if (test.test(element)) page.add(element);
        }
        return page;
    }

    /// Writes the next cursor, and begins an array of this many strings.
    public void beginReply(long strings) {
        beginReply(call.reply(), nextCursor, strings);
    }

    private static void beginReply(CallReply reply, long nextCursor, long strings) {
        reply.array(2);
        reply.bulkString(Integers.format(nextCursor));
        reply.array(strings);
    }
}
