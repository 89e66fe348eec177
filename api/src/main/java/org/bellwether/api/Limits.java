package org.bellwether.api;

import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.bellwether.api.Refusal.OverLimit.Subject;
import org.jspecify.annotations.Nullable;

/// The limits for requests, and for the queues and messages that must be able to hold one. A request
/// that exceeds a limit is refused with a message that names the limit.
///
/// @param keyBytesMax            longest key
/// @param valueBytesMax          longest value in one command of the log, and in one row; see [#STRING_BYTES_MAX]
/// @param batchCommandsMax       commands in one [Command.Batch]; steps, and also watched keys, of one [Command.Transaction]
/// @param batchBytesMax          keys and values of one command together
/// @param timeoutMillisMax       longest timeout of a request
/// @param inboxCommandsMax       writes that wait for the event loop
/// @param inboxBytesMax          the same, in bytes
/// @param pendingReadsMax        reads that wait for their read index
/// @param forwardsMax            writes that were forwarded to the leader and are not answered yet
/// @param entryBytesMax          payload of one log entry; a larger batch is split into several entries
/// @param uncommittedBytesMax    entries that the leader has appended and that are not committed yet
/// @param windowBytesMax         committed entries kept in memory for followers that are slightly behind. Objects that live
///                               longer than half a second move to the old generation of the heap, where garbage collection
///                               is expensive
/// @param appendBytesMax         entries in one append message
/// @param appendsInFlightMax     append messages sent to one follower and not answered yet
/// @param frameBytesMax          one frame between nodes
/// @param peerBufferBytesMax     bytes that wait to be sent to one peer; above this limit, the connection is closed
/// @param httpPipelineMax        HTTP requests of one connection that are processed at the same time
/// @param httpConnectionsMax     open HTTP connections
/// @param httpHeaderBytesMax     header block of one HTTP request
/// @param membersMax             nodes in a cluster
public record Limits(int keyBytesMax, int valueBytesMax, int batchCommandsMax, int batchBytesMax,
        int timeoutMillisMax, int inboxCommandsMax, int inboxBytesMax, int pendingReadsMax,
        int forwardsMax, int entryBytesMax, int uncommittedBytesMax,
        int windowBytesMax, int appendBytesMax, int appendsInFlightMax, int frameBytesMax,
        int peerBufferBytesMax, int httpPipelineMax, int httpConnectionsMax,
        int httpHeaderBytesMax, int membersMax) {

    /// Largest number of voters that a user can request. A larger majority would slow down every write.
    public static final int VOTERS_MAX = 9;
    /// Keys in one page of a listing.
    public static final int LISTING_KEYS_MAX = 10_000;
    /// One page of a listing as JSON. Only a page with a single key can be larger.
    public static final int LISTING_PAGE_BYTES_MAX = 1024 * 1024;
    /// A longer value is left out of an [Item] in a range, a transaction or the history.
    public static final int ITEM_BYTES_MAX = 2 * 1024 * 1024;
    /// Counted for an [Item] beside its key and its value.
    public static final int ITEM_OVERHEAD_BYTES = 64;
    /// The longest time to live of a lease.
    public static final long LEASE_MILLIS_MAX = 9_000_000_000_000L;
    /// How long the cluster remembers the outcome of a [Once], at least.
    public static final Duration ONCE_KEPT = Duration.ofMinutes(10);
    /// Arguments of one Redis command.
    public static final int RESP_ARGUMENTS_MAX = 65_536;
    /// Recommended heap size. With less than half of it, a node logs a warning at its start.
    public static final long HEAP_BYTES_MIN = 512L * 1024 * 1024;

    /// Keys of one [Read.GetMany] or [Read.Count], or [#batchCommandsMax] if that is more.
    public static final int READ_KEYS_MAX = 16_384;
    /// Stored values that one command or transaction changes, together. A deleted value counts for an eighth, and a value that
    /// is changed again for a quarter.
    public static final int CHANGED_BYTES_MAX = 64 * 1024 * 1024;
    /// Longest value. One above [#valueBytesMax] is stored and replicated in pieces.
    public static final int STRING_BYTES_MAX = 32 * 1024 * 1024;
    /// One write may bring, change and return this much on any node, …
    public static final int WRITE_BYTES_MIN = 40 * 1024 * 1024;
    /// … and up to this much if all members have the memory.
    public static final int WRITE_BYTES_MAX = 512 * 1024 * 1024;
    /// The keys and values that one request brings, however large the [write limit][#writeBytesFor] is.
    public static final int REQUEST_BYTES_MAX = 128 * 1024 * 1024;
    /// One write may have this many commands or keys on any node, …
    public static final int WRITE_PARTS_MIN = 128 * 1024;
    /// … and up to this many if all members have the memory.
    public static final int WRITE_PARTS_MAX = 1024 * 1024;
    /// Number of databases, which are numbered from 0.
    public static final int DATABASES = 16;

    /// Keys of one [Read.Scan].
    public static final int SCAN_KEYS_MAX = 1_000;
    /// Values in the response to one read or transaction, which must fit into a frame. The last value may exceed the limit.
    public static final int ANSWER_BYTES_MAX = 4 * 1024 * 1024;

    /// Size of the cluster's security settings, which every membership in the log contains.
    public static final int SECURITY_BYTES_MAX = 512 * 1024;
    /// Size of the scripts that the membership of a cluster from release 0.1.0 contains.
    public static final int SCRIPTS_BYTES_MAX = 1024 * 1024;

    /// Expired keys that one log entry removes, and that [Read.Size] subtracts.
    public static final int DUE_KEYS_MAX = 256;
    /// Largest distance of an expiry time from 1970, or from the present, that every version of the state machine's rules
    /// supports: about 140,000 years.
    public static final long EXPIRY_MILLIS_MAX = 1L << 52;
    /// Longest duration of [Expiry.In]; the date at which it ends must fit into 64 bits.
    public static final long LIFETIME_MILLIS_MAX = Long.MAX_VALUE - (1L << 42);
    private static final Refusal EMPTY_KEY = new Refusal.Malformed("the key is empty");
    private static final int NAME_CHARS_MAX = 64;
    private static final int HEAP_PER_PART = 2_000;
    /// Memory of a waiting write beside its bytes, rounded up.
    private static final int QUEUED_COMMAND_BYTES = 512;
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;
    private static final int SMALL_HEAP_VALUE_BYTES = 16 * MIB;

    public static final Limits DEFAULT = new Limits(8 * KIB, MIB, 16_384, 2 * MIB,
            60_000, 16_384, 8 * MIB, 65_536,
            16_384, 4 * MIB, 16 * MIB,
            8 * MIB, MIB / 2, 32, 16 * MIB,
            64 * MIB, 128, 10_000,
            24 * KIB, 64);

    public Limits {
        require(keyBytesMax > 0 && valueBytesMax > 0,
                "keyBytesMax and valueBytesMax must be positive");
        require(batchBytesMax >= keyBytesMax + valueBytesMax,
                "batchBytesMax must hold at least one key and one value");
        require(valueBytesMax <= Integer.MAX_VALUE / 2 && keyBytesMax <= Integer.MAX_VALUE / 2
                && batchBytesMax <= Integer.MAX_VALUE / 2,
                "no limit may be above 1 GiB");
        require(entryBytesMax >= batchBytesMax + 64 * batchCommandsMax,
                "entryBytesMax must hold at least one batch");
        require(frameBytesMax >= entryBytesMax + appendBytesMax + 64 * KIB,
                "frameBytesMax must hold an append message with its last entry");
        require(uncommittedBytesMax >= 2 * entryBytesMax,
                "uncommittedBytesMax must hold at least two entries");
        require(peerBufferBytesMax >= 2 * frameBytesMax,
                "peerBufferBytesMax must hold at least two frames");
        require(httpHeaderBytesMax >= 3 * keyBytesMax,
                "httpHeaderBytesMax must hold a key whose every byte is percent-escaped");
    }

    /// Returns these limits with queues for writes that use up to an eighth of the heap, or what [#DEFAULT] allows if that is
    /// more.
    public Limits withQueuesFor(long heapBytes) {
        int queueBytesMax = Math.clamp(heapBytes / 8, DEFAULT.inboxBytesMax,
                Integer.MAX_VALUE);
        return new Limits(keyBytesMax, valueBytesMax, batchCommandsMax, batchBytesMax,
                timeoutMillisMax, queueBytesMax / QUEUED_COMMAND_BYTES, queueBytesMax,
                pendingReadsMax, forwardsMax, entryBytesMax, uncommittedBytesMax,
                windowBytesMax, appendBytesMax, appendsInFlightMax, frameBytesMax,
                peerBufferBytesMax, httpPipelineMax, httpConnectionsMax, httpHeaderBytesMax,
                membersMax);
    }

    /// Returns how many bytes one write may bring, change and return, if this is the smallest heap
    /// of a member.
    public static int writeBytesFor(long heapBytes) {
        return Math.clamp(heapBytes / 16, WRITE_BYTES_MIN, WRITE_BYTES_MAX);
    }

    /// Returns the limits to [check][#check(Command)] writes against that the leader executes. They
    /// are for checks alone: such writes are divided among entries, frames and rows of usual size.
    ///
    /// @param writeBytes see [#writeBytesFor]; it becomes [#batchBytesMax]
    public Limits forWritesOf(int writeBytes) {
        return forWritesOf(writeBytes, WRITE_PARTS_MAX, STRING_BYTES_MAX);
    }

    /// Like [#forWritesOf], if this is the smallest heap of a member. A small heap also lowers the
    /// number of parts, because each takes some hundred bytes on its way. One below
    /// [#HEAP_BYTES_MIN] lowers [#requestBytesMax] too, because a value that a script stores exists
    /// seven times for a moment.
    public Limits forHeapOf(long heapBytes) {
        return forWritesOf(writeBytesFor(heapBytes),
                Math.clamp(heapBytes / HEAP_PER_PART, WRITE_PARTS_MIN, WRITE_PARTS_MAX),
                isSmallHeap(heapBytes) ? SMALL_HEAP_VALUE_BYTES : STRING_BYTES_MAX);
    }

    /// Whether a heap is below [#HEAP_BYTES_MIN].
    public static boolean isSmallHeap(long heapBytes) {
        // Some garbage collectors report less than the heap that they were given.
        return heapBytes < HEAP_BYTES_MIN / 8 * 7;
    }

    /// Returns limits that allow the empty key, and no more keys and no longer values than these.
    public Limits withEmptyKey() {
        return forWritesOf(WRITE_BYTES_MIN, batchCommandsMax, valueBytesMax);
    }

    private Limits forWritesOf(int writeBytes, int parts, int valueBytes) {
        int entryBytes = writeBytes + 64 * parts;
        int frameBytes = entryBytes + appendBytesMax + 64 * KIB;
        return new Limits(keyBytesMax, Math.min(valueBytes, writeBytes - keyBytesMax),
                parts, writeBytes, timeoutMillisMax, inboxCommandsMax, inboxBytesMax,
                pendingReadsMax, forwardsMax, entryBytes, 2 * entryBytes,
                windowBytesMax, appendBytesMax, appendsInFlightMax, frameBytes, 2 * frameBytes,
                httpPipelineMax, httpConnectionsMax, httpHeaderBytesMax, membersMax);
    }

    /// Returns the limit for the keys and values that one write brings. It is [#batchBytesMax] up to
    /// [#REQUEST_BYTES_MAX], but only one value and some keys for a [small heap][#forHeapOf].
    public int requestBytesMax() {
        return valueBytesMax == SMALL_HEAP_VALUE_BYTES && isForLeader()
                ? valueBytesMax + 64 * KIB
                : Math.min(batchBytesMax, REQUEST_BYTES_MAX);
    }

    /// Returns the limit for all loaded scripts and functions. Each node holds them in memory, and a
    /// write that deletes all keys stores them again.
    public int scriptsBytesMax() {
        return isForLeader()
                ? Math.min(Math.min(batchBytesMax, REQUEST_BYTES_MAX) / 2, requestBytesMax())
                : SCRIPTS_BYTES_MAX;
    }

    /// Whether these are the limits of writes that the leader executes.
    boolean isForLeader() {
        return batchBytesMax >= WRITE_BYTES_MIN;
    }

    /// Returns the limit for the arguments of all [calls][StoreCall] in one write: two for each
    /// part, such as a field and its value, and some options. It is never below what a command of
    /// [#DEFAULT] can hold.
    public int argumentsMax() {
        return Math.max(DEFAULT.batchBytesMax / Integer.BYTES, 2 * batchCommandsMax + KIB);
    }

    /// Returns the limit for one argument of a Redis command. A request with a longer argument is skipped while it arrives, and
    /// gets an error reply.
    public int respArgumentBytesMax() {
        return 2 * Math.max(keyBytesMax, valueBytesMax);
    }

    /// Returns the limit for all arguments of one Redis command together.
    public int respRequestBytesMax() {
        return 2 * batchBytesMax;
    }

    /// Returns the limit for a published message and its channel together: the size of a key and its value.
    public int messageBytesMax() {
        return keyBytesMax + valueBytesMax;
    }

    /// Returns the limit for the name of a channel or a pattern: a key with the prefix of a keyspace notification.
    public int channelBytesMax() {
        return keyBytesMax + 64;
    }

    /// Returns the limit for published messages that wait to be sent to one peer. Further messages are dropped, so that the
    /// messages of the nodes themselves still get through.
    public int peerMessagesBytesMax() {
        return peerBufferBytesMax / 4;
    }

    /// Whether this is a put of a large value. The node splits it into an [Upload],
    /// because the value exceeds [#valueBytesMax].
    public boolean hasLongValue(Command command) {
        return command instanceof Command.Put put
                ? put.value().length() > valueBytesMax
                : command instanceof Command.InDatabase it && hasLongValue(it.command());
    }

    /// Checks the sizes and the form of a command for the log, for all protocols.
    ///
    /// @return null if the command is well-formed and within the limits
    public @Nullable Refusal check(Command command) {
        var refusal = command.check(this);
        return refusal != null ? refusal : checkBytes("command", command.bytes());
    }

    /// Checks the sizes and the form of a read, for all protocols.
    ///
    /// @return null if the read is well-formed and within the limits
    public @Nullable Refusal check(Read read) {
        return read.check(this);
    }

    /// Checks the name of a node.
    ///
    /// @param name of a node
    public static Refusal.@Nullable Malformed checkName(String name) {
        if (name.length() > NAME_CHARS_MAX) {
            return new Refusal.Malformed("a node's name is at most " + NAME_CHARS_MAX
                    + " characters long, not " + name.length());
        }
        return name.chars().allMatch(c -> c > ' ' && c < 0x7f)
                ? null
                : new Refusal.Malformed("a node's name is printable ASCII without spaces");
    }

    /// Checks each key, however many there are.
    public @Nullable Refusal checkEach(List<Bytes> keys) {
        return firstRefusal(keys, this::checkKey);
    }

    /// Refuses the empty key, which only Redis clients may use.
    public static @Nullable Refusal checkNoEmptyKey(StoreRequest request) {
        return request.keys().contains(Bytes.EMPTY) ? EMPTY_KEY : null;
    }

    /// Checks the size of a value.
    ///
    /// @param bytes length of a given or computed value
    public @Nullable Refusal checkValue(long bytes) {
        return bytes <= valueBytesMax
                ? null
                : new Refusal.OverLimit(Subject.VALUE, bytes, valueBytesMax, "bytes");
    }

    /// Checks the size of a value that may be stored in pieces.
    public static @Nullable Refusal checkString(long bytes) {
        return bytes <= STRING_BYTES_MAX
                ? null
                : new Refusal.OverLimit(Subject.VALUE, bytes, STRING_BYTES_MAX, "bytes");
    }

    @Nullable
    Refusal checkKey(Bytes key) {
        if (key.isEmpty() && !isForLeader()) return EMPTY_KEY;
        return key.length() <= keyBytesMax
                ? null
                : new Refusal.OverLimit(Subject.KEY, key.length(), keyBytesMax, "bytes");
    }

    @Nullable
    Refusal checkKeysOfRead(List<Bytes> keys) {
        if (keys.isEmpty()) return new Refusal.Malformed("the read names no keys");
        int keysMax = Math.max(READ_KEYS_MAX, batchCommandsMax);
        if (keys.size() > keysMax)
            return new Refusal.OverLimit("read", keys.size(), keysMax, "keys");
        return checkEach(keys);
    }

    @Nullable
    Refusal checkCount(String what, String unit, int count) {
        if (count == 0) return new Refusal.Malformed("a " + what + " without " + unit);
        return count <= batchCommandsMax
                ? null
                : new Refusal.OverLimit(what, count, batchCommandsMax, unit);
    }

    @Nullable
    Refusal checkBytes(String what, long bytes) {
        return bytes <= requestBytesMax()
                ? null
                : new Refusal.OverLimit(what, bytes, requestBytesMax(), "bytes");
    }

    static @Nullable Refusal checkDatabase(int database) {
        return database >= 0 && database < DATABASES
                ? null
                : new Refusal.Malformed("a database has a number from 0 to " + (DATABASES - 1)
                        + ", not " + database);
    }

    static long bytes(Condition condition) {
        return switch (condition) {
            case Condition.Always _, Condition.Absent _, Condition.Vacant _, Condition.Exists _, Condition.At _ ->
                0;
            case Condition.ValueIs(var value) -> value.length();
            case Condition.ValueIsNot(var value) -> value.length();
        };
    }

    static @Nullable Refusal checkExpiry(Expiry expiry) {
        return switch (expiry) {
            case Expiry.Never _, Expiry.Keep _ -> null;
            case Expiry.At(long millis) -> checkExpiry(millis, Long.MAX_VALUE);
            case Expiry.In(long millis) -> checkExpiry(millis, LIFETIME_MILLIS_MAX);
        };
    }

    private static @Nullable Refusal checkExpiry(long millis, long max) {
        return millis >= -EXPIRY_MILLIS_MAX && millis <= max
                ? null
                : new Refusal.Malformed("an expiry of " + millis + " ms is out of range");
    }

    static <T> @Nullable Refusal firstRefusal(List<? extends T> all,
            Function<? super T, @Nullable Refusal> check) {
        for (var each : all) {
            var refusal = check.apply(each);
            if (refusal != null) return refusal;
        }
        return null;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }
}
