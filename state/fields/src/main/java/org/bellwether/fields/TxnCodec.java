package org.bellwether.fields;

import java.util.List;
import org.bellwether.api.Adopt;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Txn;

/// Encodes a [Txn], a [LeaseEdit] and an [Adopt] for [CommandCodec]. The code of an enum's constant is its position.
final class TxnCodec {
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int GET = 3;
    private static final int NESTED = 4;
    private static final int UPDATE = 5;
    private static final int INCREMENT = 6;

    private static final int GRANT = 1;
    private static final int RENEW = 2;
    private static final int DESCRIBE = 3;
    private static final int REVOKE = 4;
    private static final int END = 5;
    private static final int ENUMERATE = 6;

    private static final List<Txn.Target> TARGETS = List.of(Txn.Target.values());
    private static final List<Txn.Relation> RELATIONS = List.of(Txn.Relation.values());
    private static final List<RangeRead.Shows> SHOWS = List.of(RangeRead.Shows.values());

    private TxnCodec() {}

    static void write(Txn txn, FieldWriter into) {
        into.i32(txn.compares().size());
        for (var compare : txn.compares()) {
            ItemFields.write(into, compare.range()).u8(TARGETS.indexOf(compare.target()))
                    .u8(RELATIONS.indexOf(compare.relation())).i64(compare.number())
                    .bytes(compare.value());
        }
        for (var branch : List.of(txn.then(), txn.otherwise())) {
            into.i32(branch.size());
            for (var op : branch)
                write(op, into);
        }
    }

    private static void write(Txn.Op op, FieldWriter into) {
        switch (op) {
            case Txn.Put put -> write(put, into.u8(PUT));
            case Txn.Update(var put, boolean keepsValue, boolean keepsLease) ->
                write(put, into.u8(UPDATE)).bool(keepsValue).bool(keepsLease);
            case Txn.Increment(var key, long by) -> into.u8(INCREMENT).bytes(key).i64(by);
            case Txn.Delete(var keys, boolean givesBack, int limit) ->
                ItemFields.write(into.u8(DELETE), keys).bool(givesBack).i32(limit);
            case Txn.Get(var read) -> write(read, into.u8(GET));
            case Txn.Nested(var txn) -> write(txn, into.u8(NESTED));
        }
    }

    private static FieldWriter write(Txn.Put put, FieldWriter into) {
        CommandCodec.write(put.expiry(), into.bytes(put.key()).bytes(put.value()));
        return ItemFields.write(into, put.traits()).bool(put.givesBack());
    }

    static void write(RangeRead read, FieldWriter into) {
        var at = read.at();
        var grouping = read.grouping();
        ItemFields.write(into, read.range()).bool(at != null);
        if (at != null) into.i64(at.number());
        into.i32(read.limit()).u8(SHOWS.indexOf(read.shows())).bool(read.isReverse())
                .bool(grouping != null);
        if (grouping != null) into.i32(grouping.offset()).bytes(grouping.separator());
    }

    static Txn readTxn(FieldReader from) {
        return readTxn(from, 1);
    }

    private static Txn readTxn(FieldReader from, int depth) {
        if (depth > Txn.DEPTH_MAX) throw new IllegalArgumentException("too many levels");
        return new Txn(
                from.list(1, "comparisons", () -> new Txn.Compare(ItemFields.readRange(from),
                        from.oneOf(TARGETS), from.oneOf(RELATIONS), from.i64(), from.bytes())),
                from.list(1, "operations", () -> readOp(from, depth)),
                from.list(1, "operations", () -> readOp(from, depth)));
    }

    private static Txn.Op readOp(FieldReader from, int depth) {
        int code = from.u8();
        return switch (code) {
            case PUT -> readPut(from);
            case UPDATE -> new Txn.Update(readPut(from), from.bool(), from.bool());
            case INCREMENT -> new Txn.Increment(from.bytes(), from.i64());
            case DELETE -> new Txn.Delete(ItemFields.readRange(from), from.bool(), from.i32());
            case GET -> new Txn.Get(readRangeRead(from));
            case NESTED -> new Txn.Nested(readTxn(from, depth + 1));
            default -> throw new IllegalArgumentException("no operation has code " + code);
        };
    }

    static RangeRead readRangeRead(FieldReader from) {
        return new RangeRead(ItemFields.readRange(from), from.bool() ? from.revision() : null,
                from.i32(), from.oneOf(SHOWS), from.bool(),
                from.bool() ? new RangeRead.Grouping(from.i32(), from.bytes()) : null);
    }

    private static Txn.Put readPut(FieldReader from) {
        return new Txn.Put(from.bytes(), from.bytes(), CommandCodec.readExpiry(from),
                ItemFields.readTraits(from), from.bool());
    }

    static void write(LeaseEdit edit, FieldWriter into) {
        into.i64(edit.id());
        switch (edit) {
            case LeaseEdit.Grant grant -> into.u8(GRANT).i64(grant.ttlMillis()).text(grant.owner());
            case LeaseEdit.Renew renew -> into.u8(RENEW).text(renew.user());
            case LeaseEdit.Describe describe -> into.u8(DESCRIBE).text(describe.user());
            case LeaseEdit.Revoke revoke -> into.u8(REVOKE).text(revoke.user());
            case LeaseEdit.Enumerate all -> into.u8(ENUMERATE).text(all.user());
            case LeaseEdit.End end -> into.u8(END).i64(end.serial());
        }
    }

    static void write(Adopt adopt, FieldWriter into) {
        var note = adopt.note();
        into.text(note.name()).text(note.expected()).text(note.value())
                .i64(adopt.revision().number()).i32(adopt.leases().size());
        for (var grant : adopt.leases())
            into.i64(grant.id()).i64(grant.ttlMillis()).text(grant.owner());
        into.i32(adopt.changes().size());
        for (var change : adopt.changes()) {
            var value = change.value();
            into.bytes(change.key()).bool(value != null);
            if (value != null) ItemFields.write(into, value);
            into.i64(change.lease());
        }
        into.i32(adopt.ended().size());
        adopt.ended().forEach(into::i64);
    }

    static Adopt readAdopt(FieldReader from) {
        return new Adopt(new NoteEdit(from.text(), from.text(), from.text()), from.revision(),
                from.list(1, "leases",
                        () -> new LeaseEdit.Grant(from.i64(), from.i64(), from.text())),
                from.list(1, "changes", () -> new Adopt.KeyState(from.bytes(),
                        from.bool() ? ItemFields.readVersioned(from) : null, from.i64())),
                from.list(Long.BYTES, "leases", from::i64));
    }

    static LeaseEdit readLeaseEdit(FieldReader from) {
        long id = from.i64();
        int code = from.u8();
        return switch (code) {
            case GRANT -> new LeaseEdit.Grant(id, from.i64(), from.text());
            case RENEW -> new LeaseEdit.Renew(id, from.text());
            case DESCRIBE -> new LeaseEdit.Describe(id, from.text());
            case REVOKE -> new LeaseEdit.Revoke(id, from.text());
            case ENUMERATE -> new LeaseEdit.Enumerate(from.text());
            case END -> new LeaseEdit.End(id, from.i64());
            default -> throw new IllegalArgumentException("no edit of a lease has code " + code);
        };
    }
}
