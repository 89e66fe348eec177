package org.bellwether.resp.protocol;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import org.bellwether.api.Limits;
import org.bellwether.redis.toolkit.Arguments;
import org.jspecify.annotations.Nullable;

/// Parses the requests of one connection from its bytes as they arrive: arrays of bulk strings, and inline commands (Redis
/// serialization protocol specification, "Sending commands to a Redis server").
///
/// The parser keeps its state between two calls, even within a number or an argument. So the read buffer is free as soon as
/// [#next] returns, and the time is linear however small the pieces are.
///
/// A complete argument is copied once, into the array that is written to the log. The array for a partial argument grows
/// with the received bytes. So a connection holds at most about twice the memory of what has arrived, whatever size the
/// client has announced. Only an argument with [reserved memory][#bytesToReserve] gets its whole array earlier.
///
/// A request that exceeds a limit is read to its end, without keeping its bytes, so that the connection can go on after the
/// error.
public final class RequestParser {
    /// The first size of the array for a partial argument, so that a small one is copied only once.
    private static final int INITIAL_BYTES = 512;
    private static final int INITIAL_ARGUMENTS = 16;
    /// Every number of so many digits fits into a long, and all limits are lower.
    private static final int DIGITS_MAX = 18;
    /// A type byte, a minus sign, the digits, and CR LF.
    private static final int HEADER_BYTES_MAX = DIGITS_MAX + 4;
    /// The largest argument that is skipped. This is Redis's limit for an argument (`proto-max-bulk-len`).
    private static final int SKIPPED_BYTES_MAX = 512 * 1024 * 1024;
    /// Arguments that are kept of a request that is too large: a command and its subcommand.
    private static final int NAMES = 2;

    /// Results of [#number] that are no number.
    private static final long INCOMPLETE = Long.MIN_VALUE;
    private static final long INVALID = INCOMPLETE + 1;

    private static final String NO_LINE_END = "expected CRLF after bulk string";
    private static final byte[] EMPTY = new byte[0];
    private static final byte[][] NO_ARGUMENTS = new byte[0][];

    private RequestLimits limits;
    private @Nullable LargeRequests large;
    /// The result when no bytes are left: `Incomplete`, or the error after which parsing has stopped.
    private ParseResult last = ParseResult.Incomplete.INSTANCE;

    /// The rest of the read buffer during a call.
    private int at;
    private int end;

    /// A header line that has arrived in part.
    private final byte[] header = new byte[HEADER_BYTES_MAX];
    private int headerBytes;

    private byte[][] arguments = NO_ARGUMENTS;
    /// All arguments of a request that has very many; [#arguments] then has only the names.
    private @Nullable PackedArguments packed;
    /// Zero between requests.
    private int argumentsAnnounced;
    private int argumentsComplete;
    private long bytesAnnounced;
    private int largeValueBytes;
    /// Memory to reserve for a request that is parsed under the limits of [#large]; otherwise 0.
    private int largeBytes;
    /// Whether the rest of the current request is skipped, because it exceeds a limit.
    private boolean skips;
    /// The position of the first argument that is too long, and its length; -1 if there is none.
    private int largeArgument = -1;
    private int largeArgumentBytes;

    private byte[] argument = EMPTY;
    /// Negative until the header of the argument is complete.
    private int length = -1;
    /// Includes the CR LF after the argument.
    private int arrived;

    private byte[] line = EMPTY;
    private int lineBytes;

    public RequestParser(RequestLimits limits) {
        this.limits = limits;
    }

    /// Applies to the next request. The limits change with `AUTH`.
    public void setLimits(RequestLimits limits) {
        this.limits = limits;
    }

    /// Lets some commands exceed the usual limits, once the client is authenticated.
    public void setLargeRequests(LargeRequests limitsOfLarge) {
        large = limitsOfLarge;
    }

    /// Returns the next request, or `Incomplete` if more bytes are needed. After a `ProtocolError` or `CrossProtocol` it
    /// discards all bytes and returns the same again.
    ///
    /// @param in a buffer that is backed by an array
    public ParseResult next(ByteBuffer in) {
        byte[] bytes = in.array();
        at = in.arrayOffset() + in.position();
        end = in.arrayOffset() + in.limit();
        if (hasStopped()) at = end;
        ParseResult parsed = null;
        while (parsed == null && at < end)
            parsed = argumentsAnnounced > 0 ? resume(bytes) : start(bytes);
        in.position(at - in.arrayOffset());
        return parsed == null ? last : parsed;
    }

    /// Drops the request that has arrived in part, and discards all later bytes.
    public void close() {
        argument = EMPTY;
        if (!hasStopped()) fail("the connection has closed");
    }

    private boolean hasStopped() {
        return last != ParseResult.Incomplete.INSTANCE;
    }

    /// Whether a request has arrived in part.
    public boolean isUnderway() {
        return !hasStopped() && argumentsAnnounced + headerBytes + lineBytes > 0;
    }

    /// Memory of a request that has arrived in part, in bytes, without array headers.
    public int heldBytes() {
        int slots = packed == null ? arguments.length : packed.count();
        int held = argument.length + line.length + slots * Long.BYTES;
        if (arguments.length == 0) return held;
        if (!skips) return held + (int) bytesAnnounced - Math.max(0, length);
        for (byte[] name : arguments)
            held += name.length;
        return held;
    }

    /// Returns the memory that the connection must reserve before it reads more of a request: the
    /// length of its large value, or how large a [large request][LargeRequests] can become. Returns
    /// 0 for other requests, and between requests.
    public int bytesToReserve() {
        return argumentsAnnounced > 0 && !skips ? Math.max(largeValueBytes, largeBytes) : 0;
    }

    /// Whether this argument is the value of `SET` or of one of its variants.
    public static boolean canBeLargeValue(byte[] command, int position) {
        if (command.length > "psetex".length()) return false;
        return switch (new String(command, ISO_8859_1).toLowerCase(Locale.ROOT)) {
            case "set", "setnx", "getset" -> position == 2;
            case "setex", "psetex" -> position == 3;
            default -> false;
        };
    }

    private @Nullable ParseResult start(byte[] bytes) {
        if (headerBytes == 0 && (lineBytes > 0 || bytes[at] != '*')) return inline(bytes);
        long count = header(bytes);
        if (count == INCOMPLETE) return null;
        if (count == INVALID) return fail("invalid multibulk length");
        if (count > Integer.MAX_VALUE || count > limits.argumentsMax() && limits.unauthenticated())
            return tooManyArguments(count);
        // Redis ignores an empty request, and one with a negative number of arguments.
        if (count <= 0) return null;
        argumentsAnnounced = (int) count;
        bytesAnnounced = 0;
        largeValueBytes = 0;
        largeBytes = 0;
        return arguments(bytes, new byte[Math.min(argumentsAnnounced, INITIAL_ARGUMENTS)][], EMPTY);
    }

    private @Nullable ParseResult resume(byte[] bytes) {
        var all = arguments;
        var part = argument;
        if (skips) return skip(bytes);
        arguments = NO_ARGUMENTS;
        argument = EMPTY;
        return arguments(bytes, all, part);
    }

    /// Parses a line that consists of a type byte and a number. If it has arrived in part, keeps that part.
    private long header(byte[] bytes) {
        long number = headerBytes == 0 ? number(bytes, at + 1, end) : INCOMPLETE;
        while (number == INCOMPLETE && at < end) {
            int next = at + 1;
            header[headerBytes++] = bytes[at];
            number = number(header, 1, headerBytes);
            at = next;
            if (number != INCOMPLETE) headerBytes = 0;
        }
        return number;
    }

    /// The rules are those of `string2ll` in Redis: no plus sign, leading zeros or spaces. The line must end with CR LF. A
    /// stricter parser prevents that a proxy and this node understand the same bytes differently.
    ///
    /// Moves [#at] behind the line if it is complete.
    private long number(byte[] text, int from, int to) {
        boolean negative = from < to && text[from] == '-';
        int first = negative ? from + 1 : from;
        int next = first;
        long magnitude = 0;
        while (next < to && text[next] >= '0' && text[next] <= '9' && next - first < DIGITS_MAX)
            magnitude = 10 * magnitude + text[next++] - '0';
        int digits = next - first;
        if (digits > 0 && text[first] == '0' && (digits > 1 || negative)) return INVALID;
        if (next == to) return INCOMPLETE;
        if (digits == 0 || text[next] != '\r') return INVALID;
        if (next + 1 == to) return INCOMPLETE;
        if (text[next + 1] != '\n') return INVALID;
        at = next + 2;
        return negative ? -magnitude : magnitude;
    }

    /// Parses arguments, and keeps them if more must arrive. Only then are arrays stored in fields, because the write barrier
    /// of G1 takes about as long as parsing an argument.
    ///
    /// @param part the bytes of the current argument that have arrived
    private @Nullable ParseResult arguments(byte[] bytes, byte[][] all, byte[] part) {
        while (at < end) {
            if (length < 0) {
                var error = beginArgument(bytes, all);
                if (error != null) return error;
                if (skips) return skip(bytes, all);
                if (length < 0) break;
            }
            if (arrived < length) part = copy(bytes, part);
            if (arrived < length || at == end) break;
            if (arrived == length) {
                if (bytes[at++] != '\r') return fail(NO_LINE_END);
                arrived++;
                if (at == end) break;
            }
            if (bytes[at++] != '\n') return fail(NO_LINE_END);
            if (argumentsComplete < all.length)
                all[argumentsComplete] = part;
            else
                all = addToFull(all, part);
            argumentsComplete++;
            part = EMPTY;
            length = -1;
            if (argumentsComplete == argumentsAnnounced) {
                argumentsAnnounced = 0;
                argumentsComplete = 0;
                return request(all);
            }
        }
        arguments = all;
        argument = part;
        return null;
    }

    /// Adds an argument for which the array has no room, and returns the array to continue with.
    private byte[][] addToFull(byte[][] all, byte[] next) {
        if (argumentsComplete < Limits.RESP_ARGUMENTS_MAX) {
            var larger = Arrays.copyOf(all, Math.min(argumentsAnnounced, 2 * all.length));
            larger[argumentsComplete] = next;
            return larger;
        }
        if (packed == null) packed = new PackedArguments(all);
        packed.add(next);
        return all.length > NAMES ? Arrays.copyOf(all, NAMES) : all;
    }

    private @Nullable ParseResult beginArgument(byte[] bytes, byte[][] all) {
        if (headerBytes == 0 && bytes[at] != '$')
            return fail("expected '$', got '" + (char) (bytes[at] & 0xff) + "'");
        long announced = header(bytes);
        if (announced == INCOMPLETE) return null;
        boolean isLargeValue = announced > limits.shortValueBytesMax() && !skips
                && announced <= Limits.STRING_BYTES_MAX && argumentsComplete > 0
                && canBeLargeValue(all[0], argumentsComplete);
        if (isLargeValue) largeValueBytes = (int) announced;
        boolean tooLong = announced > limits.argumentBytesMax() && !isLargeValue;
        if (announced < 0 || announced > SKIPPED_BYTES_MAX || tooLong && limits.unauthenticated()) {
            return fail(announced > 0 && limits.unauthenticated()
                    ? "unauthenticated bulk length"
                    : "invalid bulk length");
        }
        length = (int) announced;
        bytesAnnounced += length;
        arrived = 0;
        boolean exceeds = tooLong || bytesAnnounced - largeValueBytes > limits.requestBytesMax()
                || argumentsComplete >= limits.argumentsMax();
        if (exceeds && !skips && acceptsAsLarge(all)) return null;
        if (tooLong && largeArgument < 0) {
            largeArgument = argumentsComplete;
            largeArgumentBytes = length;
        }
        skips |= exceeds;
        return null;
    }

    /// Whether a request that exceeds the usual limits is within those for large requests so far.
    private boolean acceptsAsLarge(byte[][] all) {
        if (large == null || limits.unauthenticated() || argumentsComplete == 0) return false;
        if (largeBytes == 0) {
            var names = Arguments.of(Arrays.copyOf(all, Math.min(argumentsComplete, NAMES)));
            if (!large.areTakenBy().test(names)) return false;
            boolean isLast = argumentsComplete + 1 == argumentsAnnounced;
            largeBytes = isLast ? (int) bytesAnnounced : large.bytesMax();
        }
        return bytesAnnounced <= large.bytesMax() && argumentsAnnounced <= large.argumentsMax();
    }

    /// Drops the arguments that have arrived, except the command's name, and skips the others.
    private @Nullable ParseResult skip(byte[] bytes, byte[][] all) {
        arguments = Arrays.copyOf(all, Math.min(argumentsComplete, NAMES));
        packed = null;
        return skip(bytes);
    }

    /// Skips the rest of a request that exceeds a limit.
    private @Nullable ParseResult skip(byte[] bytes) {
        while (at < end) {
            if (length < 0) {
                var error = beginArgument(bytes, NO_ARGUMENTS);
                if (error != null || length < 0) return error;
            }
            int more = Math.min(Math.max(0, length - arrived), end - at);
            at += more;
            arrived += more;
            if (at < end && arrived == length) {
                if (bytes[at++] != '\r') return fail(NO_LINE_END);
                arrived++;
            }
            if (at == end) return null;
            if (bytes[at++] != '\n') return fail(NO_LINE_END);
            length = -1;
            if (++argumentsComplete == argumentsAnnounced) return tooLarge();
        }
        return null;
    }

    private ParseResult tooLarge() {
        var names = arguments.length == 0 ? new byte[][]{EMPTY} : arguments;
        var parsed = new ParseResult.TooLarge(Arguments.of(names), largeArgument,
                largeArgumentBytes,
                argumentsAnnounced, bytesAnnounced);
        arguments = NO_ARGUMENTS;
        argumentsAnnounced = 0;
        argumentsComplete = 0;
        skips = false;
        largeArgument = -1;
        return parsed;
    }

    /// Adds the bytes that have arrived to a part of the argument.
    private byte[] copy(byte[] bytes, byte[] part) {
        int from = at;
        int before = arrived;
        int more = Math.min(length - before, end - from);
        at = from + more;
        arrived = before + more;
        if (more == length) return Arrays.copyOfRange(bytes, from, at);
        byte[] larger = part;
        if (arrived > part.length) {
            int capacity = Math.max(Math.max(arrived, 2 * before), INITIAL_BYTES);
            // Copying many megabytes would take too long.
            boolean isReserved = length == largeValueBytes || largeBytes > 0;
            if (isReserved && before >= limits.shortValueBytesMax()) capacity = length;
            larger = Arrays.copyOf(part, Math.min(length, capacity));
        }
        System.arraycopy(bytes, from, larger, before, more);
        return larger;
    }

    private @Nullable ParseResult inline(byte[] bytes) {
        int from = at;
        while (at < end && bytes[at] != '\n')
            at++;
        int more = at - from;
        if (lineBytes + more > limits.inlineBytesMax()) return fail("too big inline request");
        if (lineBytes + more > line.length) {
            line = Arrays.copyOf(line, Math.max(lineBytes + more, 2 * lineBytes));
        }
        System.arraycopy(bytes, from, line, lineBytes, more);
        lineBytes += more;
        if (at == end) return null;
        at++;
        var whole = line;
        int length = lineBytes;
        line = EMPTY;
        lineBytes = 0;
        return inline(whole, length);
    }

    private @Nullable ParseResult inline(byte[] whole, int length) {
        boolean carriageReturn = length > 0 && whole[length - 1] == '\r';
        var split = InlineCommand.split(whole, carriageReturn ? length - 1 : length);
        if (split == null) return fail("unbalanced quotes in request");
        if (split.size() > limits.argumentsMax()) return tooManyArguments(split.size());
        return split.isEmpty() ? null : request(split.toArray(NO_ARGUMENTS));
    }

    private ParseResult request(byte[][] array) {
        var request = packed == null ? Arguments.of(array) : packed;
        packed = null;
        if (request.is(0, "post") || request.is(0, "host:")) {
            return stop(new ParseResult.CrossProtocol(new String(array[0], ISO_8859_1)));
        }
        return new ParseResult.Request(request);
    }

    private ParseResult tooManyArguments(long count) {
        return fail(limits.unauthenticated() && count <= Integer.MAX_VALUE
                ? "unauthenticated multibulk length"
                : "invalid multibulk length");
    }

    private ParseResult fail(String why) {
        return stop(new ParseResult.ProtocolError("ERR Protocol error: " + why));
    }

    private ParseResult stop(ParseResult error) {
        last = error;
        at = end;
        argumentsComplete = 0;
        arguments = NO_ARGUMENTS;
        packed = null;
        line = EMPTY;
        return error;
    }
}
