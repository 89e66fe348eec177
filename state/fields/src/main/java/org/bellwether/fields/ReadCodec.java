package org.bellwether.fields;

import org.bellwether.api.ChangesRead;
import org.bellwether.api.Consistency;
import org.bellwether.api.FeedRead;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Token;
import org.bellwether.api.TxnRead;

/// Encodes and decodes the reads of remote clients; see `docs/formats.md`. Those that can be steps
/// of a transaction have the form of [CommandCodec].
public final class ReadCodec {
    private static final int SCAN = 48;
    private static final int SCAN_DATABASE = 49;
    private static final int RANGE = 50;
    private static final int CHANGES = 51;
    private static final int TXN = 52;
    private static final int FEEDS = 53;
    private static final int FEED_CHANGES = 54;
    private static final int SCRIPT = 55;

    private static final int LINEARIZABLE = 0;
    private static final int LEASE = 1;
    private static final int LOCAL = 2;
    private static final int AT_LEAST = 3;
    private static final int INCLUDING = 4;
    private static final int LINEARIZABLE_AFTER = 5;

    private static final int BYTES_EXPECTED = 64;

    private ReadCodec() {}

    public static byte[] encode(Read read) {
        var out = new FieldWriter(BYTES_EXPECTED);
        switch (read) {
            case Read.Plain plain -> CommandCodec.write(plain, out);
            case Read.Scan scan -> write(scan, out.u8(SCAN));
            case Read.ScanDatabase(int database, var scan) ->
                write(scan, out.u8(SCAN_DATABASE).i32(database));
            case RangeRead range -> TxnCodec.write(range, out.u8(RANGE));
            case ChangesRead(var range, var after) -> {
                ItemFields.write(out.u8(CHANGES), range).bool(after != null);
                if (after != null) ItemFields.write(out, after);
            }
            case TxnRead(var txn) -> TxnCodec.write(txn, out.u8(TXN));
            case FeedRead.Describe(var name, var _) -> {
                out.u8(FEEDS).bool(name != null);
                if (name != null) out.text(name);
            }
            case FeedRead.Next(var name, var after, var _) ->
                ItemFields.write(out.u8(FEED_CHANGES).text(name), after);
            case Read.Program(var code) -> out.u8(SCRIPT).bytes(code);
        }
        return out.toBytes();
    }

    private static void write(Read.Scan scan, FieldWriter out) {
        var after = scan.after();
        out.bytes(scan.prefix()).bool(after != null);
        if (after != null) out.bytes(after);
        out.i32(scan.count());
    }

    /// A [FeedRead] arrives without its user's prefixes, and asks for all keys.
    ///
    /// @throws IllegalArgumentException if the bytes are not a read
    public static Read decode(FieldReader in, CallResolver calls) {
        int code = in.u8();
        Read read = switch (code) {
            case SCAN -> readScan(in);
            case SCAN_DATABASE -> new Read.ScanDatabase(in.i32(), readScan(in));
            case RANGE -> TxnCodec.readRangeRead(in);
            case CHANGES -> new ChangesRead(ItemFields.readRange(in),
                    in.bool() ? ItemFields.readPosition(in) : null);
            case TXN -> new TxnRead(TxnCodec.readTxn(in));
            case FEEDS -> new FeedRead.Describe(in.bool() ? in.text() : null);
            case FEED_CHANGES -> new FeedRead.Next(in.text(), ItemFields.readPosition(in));
            case SCRIPT -> new Read.Program(in.bytes());
            default -> CommandCodec.readPlainRead(code, in, calls);
        };
        in.end("a read");
        return read;
    }

    private static Read.Scan readScan(FieldReader in) {
        return new Read.Scan(in.bytes(), in.bool() ? in.bytes() : null, in.i32());
    }

    static FieldWriter write(Consistency consistency, FieldWriter out) {
        return switch (consistency) {
            case Consistency.Linearizable _ -> out.u8(LINEARIZABLE);
            case Consistency.Lease _ -> out.u8(LEASE);
            case Consistency.Local _ -> out.u8(LOCAL);
            case Consistency.AtLeast(var revision) -> out.u8(AT_LEAST).i64(revision.number());
            case Consistency.Including(var token) ->
                out.u8(INCLUDING).i64(token.term()).i64(token.index());
            case Consistency.LinearizableAfter(var write) ->
                write(write, out.u8(LINEARIZABLE_AFTER));
        };
    }

    static Consistency readConsistency(FieldReader in) {
        int code = in.u8();
        return switch (code) {
            case LINEARIZABLE -> Consistency.LINEARIZABLE;
            case LEASE -> Consistency.LEASE;
            case LOCAL -> Consistency.LOCAL;
            case LINEARIZABLE_AFTER ->
                new Consistency.LinearizableAfter(readAfterWrite(in.u8(), in));
            default -> readAfterWrite(code, in);
        };
    }

    private static Consistency.AfterWrite readAfterWrite(int code, FieldReader in) {
        return switch (code) {
            case AT_LEAST -> new Consistency.AtLeast(in.revision());
            case INCLUDING -> new Consistency.Including(new Token(in.i64(), in.i64()));
            default -> throw new IllegalArgumentException("no consistency has code " + code);
        };
    }
}
