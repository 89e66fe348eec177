package org.bellwether.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.machine.call.CallTable;
import org.bellwether.storage.CommitMetadata;
import org.bellwether.storage.Stamp;

/// The payload of a log entry for the state machine; see `docs/formats.md`. It contains commands or expired keys with the
/// cluster time, or it is a *marker*: an entry without changes, after which all nodes compare their checksums. A marker can
/// put a new version of the rules into effect.
///
/// @param newVersion  version of the rules for the following entries; 0 if it stays the same
/// @param stamp       the cluster's clocks; [Stamp#NONE] if the entry does not set them
/// @param expiredKeys keys to delete, unless they have been written again
public record Payload(int newVersion, Stamp stamp, List<Bytes> expiredKeys,
        List<Command> commands) {
    /// Upper bound for the header before the commands.
    public static final int HEADER_BYTES = 24;
    /// The length field of each command.
    public static final int COMMAND_HEADER_BYTES = 4;
    /// The length field of each expired key.
    public static final int KEY_HEADER_BYTES = 4;

    private static final int MARKER = 0;
    private static final int COMMANDS = -1;
    private static final int EXPIRED_KEYS = -2;
    /// The same with [Stamp#dateMillis].
    private static final int DATED_COMMANDS = -3;
    private static final int DATED_EXPIRED_KEYS = -4;
    private static final int MARKER_BYTES = 4;
    /// Length of the longest marker.
    private static final int UPGRADE_BYTES = 24;

    /// Encodes a payload with these encoded commands.
    public static byte[] of(Stamp stamp, List<byte[]> encoded) {
        int bytes = HEADER_BYTES;
        for (var command : encoded)
            bytes += COMMAND_HEADER_BYTES + command.length;
        if (!stamp.hasDate()) bytes -= 8;
        var into = ByteBuffer.allocate(bytes).putInt(stamp.hasDate() ? DATED_COMMANDS : COMMANDS);
        write(stamp, into).putInt(encoded.size());
        for (var command : encoded)
            into.putInt(command.length).put(command);
        return into.array();
    }

    private static ByteBuffer write(Stamp stamp, ByteBuffer into) {
        into.putLong(stamp.elapsedMillis());
        return stamp.hasDate() ? into.putLong(stamp.storedDate()) : into;
    }

    /// Encodes an entry that deletes expired keys. Without keys it only sets the clocks.
    public static byte[] expiredKeys(Stamp stamp, List<Bytes> keys) {
        var into = new FieldWriter(64).i32(stamp.hasDate() ? DATED_EXPIRED_KEYS : EXPIRED_KEYS)
                .i64(stamp.elapsedMillis());
        if (stamp.hasDate()) into.i64(stamp.storedDate());
        into.i32(keys.size());
        for (var key : keys)
            into.bytes(key);
        return into.toBytes();
    }

    public static byte[] marker() {
        return new byte[MARKER_BYTES];
    }

    /// Encodes a marker after which this version of the rules applies. If it applies already, nothing changes.
    public static byte[] upgrade(int newVersion, Stamp stamp) {
        var into = ByteBuffer.allocate(UPGRADE_BYTES).putInt(MARKER).putInt(newVersion);
        return Arrays.copyOf(into.array(), write(stamp, into).position());
    }

    public static boolean isMarker(byte[] payload) {
        return payload.length >= 4 && ByteBuffer.wrap(payload).getInt() == MARKER;
    }

    /// Whether the entry sets the cluster's clocks.
    public static boolean hasClusterTime(byte[] payload) {
        return payload.length > MARKER_BYTES && !MutationPayload.isPiece(payload);
    }

    /// Whether the payload is a marker that names a version of the rules.
    public static boolean isUpgrade(byte[] payload) {
        return isMarker(payload) && hasClusterTime(payload);
    }

    /// Returns the keys that the state machine reads to apply this payload.
    ///
    /// @throws IllegalArgumentException if the payload is malformed
    public static List<Bytes> keys(byte[] payload, CallTable calls) {
        var entry = decode(payload, calls);
        return entry.expiredKeys.isEmpty() ? keys(entry.commands) : entry.expiredKeys;
    }

    public static List<Bytes> keys(List<Command> commands) {
        var keys = new ArrayList<Bytes>(commands.size());
        for (var command : commands)
            keys.addAll(command.keys());
        return keys;
    }

    /// @throws IllegalArgumentException if the payload is malformed
    public static Payload decode(byte[] payload, CallTable calls) {
        var from = new FieldReader(payload);
        int kind = from.i32();
        if (kind == MARKER && payload.length == MARKER_BYTES)
            return new Payload(0, Stamp.NONE, List.of(), List.of());
        int newVersion = kind == MARKER ? from.i32() : 0;
        long elapsed = from.i64();
        boolean dated = kind == DATED_COMMANDS || kind == DATED_EXPIRED_KEYS
                || kind == MARKER && payload.length == UPGRADE_BYTES;
        var stamp = Stamp.ofStored(elapsed, dated ? from.i64() : 0);
        if (elapsed < 1 || dated != stamp.hasDate() || kind == MARKER && newVersion < 2
                || newVersion >= CommitMetadata.DATES_VERSION && !dated)
            throw new IllegalArgumentException("version " + newVersion + " at " + stamp);
        var decoded = switch (kind) {
            case MARKER -> new Payload(newVersion, stamp, List.of(), List.of());
            case COMMANDS, DATED_COMMANDS ->
                new Payload(0, stamp, List.of(), from.list(COMMAND_HEADER_BYTES,
                        "commands", () -> CommandCodec.decode(from.part(), calls)));
            case EXPIRED_KEYS, DATED_EXPIRED_KEYS -> new Payload(0, stamp,
                    from.list(KEY_HEADER_BYTES, "keys", from::bytes), List.of());
            default -> throw new IllegalArgumentException("no payload has kind " + kind);
        };
        from.end("the payload");
        return decoded;
    }
}
