package org.bellwether.fields;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Address;
import org.bellwether.api.Adopt;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Condition;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.Expiry;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Read;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Sequence;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.Step;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Txn;
import org.bellwether.api.Upload;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes commands; see `docs/formats.md`. Nodes forward writes in this form, the Java
/// client sends them so, and the logs up to version 4 contain them.
public final class CommandCodec {
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int BATCH = 3;
    /// A put or delete with an expiry time or a returned value.
    private static final int PUT_2 = 4;
    private static final int DELETE_2 = 5;
    private static final int EDIT = 6;
    private static final int EXPIRE = 7;
    private static final int RENAME = 8;
    private static final int COPY = 9;
    private static final int CLEAR = 10;
    private static final int TRANSACTION = 11;
    private static final int PROGRAM = 12;
    private static final int CALL = 13;
    private static final int IN_DATABASE = 14;

    private static final int JOIN = 16;
    private static final int REMOVE = 17;
    private static final int MOVE = 18;
    private static final int SET_VOTERS = 19;
    private static final int TRANSFER = 20;
    private static final int MOVE_WITH_RESP = 21;
    private static final int SET_LEASE_READS = 22;
    private static final int UPGRADE = 23;
    private static final int SET_SECURITY = 24;
    private static final int STOP_PROGRAM = 26;
    private static final int EDIT_SCRIPTS = 27;
    private static final int EDIT_SETTINGS = 28;
    private static final int EDIT_NOTE = 29;
    private static final int UPLOAD_PIECE = 30;
    private static final int UPLOAD_FINISH = 31;

    private static final int GET = 32;
    private static final int GET_MANY = 33;
    private static final int COUNT = 34;
    private static final int SIZE = 35;
    private static final int DESCRIBE = 36;
    private static final int QUERY = 37;
    private static final int UNCHANGED = 38;
    private static final int READ_IN_DATABASE = 39;
    private static final int FETCH = 40;
    private static final int INSPECT = 41;
    private static final int MEASURE = 42;
    private static final int TXN = 64;
    private static final int EDIT_LEASE = 65;
    private static final int ONCE = 66;
    private static final int KEEP_HISTORY = 67;
    private static final int ADOPT = 68;
    private static final int JOIN_AS_STANDBY = 69;
    private static final int PLACE = 70;
    private static final int SEQUENCE = 71;
    private static final int EDIT_FEED = 76;
    private static final int EXPECT_WATCH = 77;
    private static final int NUMBERED = 78;

    private static final int ALWAYS = 0;
    private static final int ABSENT = 1;
    private static final int EXISTS = 2;
    private static final int AT = 3;
    private static final int VALUE_IS = 4;
    private static final int VALUE_IS_NOT = 5;
    private static final int VACANT = 6;

    private static final int EXPIRES_NEVER = 0;
    private static final int EXPIRES_AS_BEFORE = 1;
    private static final int EXPIRES_AT = 2;
    private static final int EXPIRES_IN = 3;

    private static final int ADD = 0;
    private static final int ADD_DECIMAL = 1;
    private static final int APPEND = 2;
    private static final int OVERWRITE = 3;

    /// The code of a kind is its position.
    private static final List<ScriptEdit.Kind> SCRIPT_EDITS = List.of(ScriptEdit.Kind.APPEND,
            ScriptEdit.Kind.REPLACE, ScriptEdit.Kind.SHRINK);

    private static final int SMALL = 64;
    /// A larger command is measured first, because a growing array would need three times its size.
    private static final int MEASURED_BYTES_MIN = 64 * 1024;

    private CommandCodec() {}

    public static byte[] encode(Command command) {
        var into = new FieldWriter(command instanceof Command.Put put
                ? plainPutBytes(put)
                : command.bytes() > MEASURED_BYTES_MIN ? bytesOf(command) : SMALL);
        write(command, into);
        return into.toBytes();
    }

    /// Returns the size of the encoded command. It copies no arrays.
    public static int bytesOf(Command command) {
        return Math.toIntExact(FieldWriter.measure(into -> write(command, into)));
    }

    /// Returns the exact size of a plain put, the most frequent command.
    private static int plainPutBytes(Command.Put put) {
        return 1 + (put.condition() instanceof Condition.At ? 9 : 1) + 4 + put.key().length() + 4
                + put.value().length();
    }

    private static void write(Command command, FieldWriter into) {
        switch (command) {
            case Command.Plain plain -> writePlain(plain, into);
            case Command.Transaction(var watches, var steps) -> {
                into.u8(TRANSACTION).i32(watches.size());
                for (var watch : watches)
                    ItemFields.write(into, watch);
                writeSteps(steps, into);
            }
            case Sequence(var steps, int replyBytesMax, long id, long after) ->
                writeSteps(steps, into.u8(SEQUENCE)).i32(replyBytesMax).i64(id).i64(after);
            case Upload.Piece(var id, int offset, var content) ->
                into.u8(UPLOAD_PIECE).uuid(id).i32(offset).bytes(content);
            case Upload.Finish(var id, int length, int database, var put) ->
                writeSingle(put, into.u8(UPLOAD_FINISH).uuid(id).i32(length).u8(database));
            case Command.Join join -> into.u8(join.standby() ? JOIN_AS_STANDBY : JOIN)
                    .uuid(join.nonce()).text(join.name())
                    .address(join.peer()).address(join.http());
            case Command.Remove(var node) -> into.u8(REMOVE).node(node);
            case Command.Move(var node, var peer, var http, var resp) -> {
                into.u8(resp.isNone() ? MOVE : MOVE_WITH_RESP).node(node).address(peer)
                        .address(http);
                if (!resp.isNone()) {
                    optional(into, resp.standalone());
                    optional(into, resp.cluster());
                }
            }
            case Command.Place(var node, var placement) ->
                PlacementFields.write(into.u8(PLACE).node(node), placement);
            case Command.SetVoters(int target) -> into.u8(SET_VOTERS).i32(target);
            case Command.SetLeaseReads(boolean on) -> into.u8(SET_LEASE_READS).bool(on);
            case Command.Program(var code) -> into.u8(PROGRAM).bytes(code);
            case ScriptEdit(long version, var kind, var content) -> into.u8(EDIT_SCRIPTS)
                    .i64(version).u8(SCRIPT_EDITS.indexOf(kind)).bytes(content);
            case SettingsEdit(var values) -> {
                into.u8(EDIT_SETTINGS).i32(values.size());
                values.forEach((setting, value) -> into.text(setting.word()).text(value));
            }
            case NoteEdit(var name, var expected, var value, var steps) -> {
                into.u8(EDIT_NOTE).text(name).text(expected).text(value).i32(steps.size());
                for (var step : steps)
                    writePlain(step, into);
            }
            case Adopt adopt -> TxnCodec.write(adopt, into.u8(ADOPT));
            case Txn txn -> TxnCodec.write(txn, into.u8(TXN));
            case LeaseEdit edit -> TxnCodec.write(edit, into.u8(EDIT_LEASE));
            case Once(var id, var inner) -> write(inner, into.u8(ONCE).bytes(id));
            case NumberedWrite(var slot, long number, long untilMillis, var inner) -> {
                into.u8(NUMBERED).bytes(slot).i64(number).i64(untilMillis).bool(inner != null);
                if (inner != null) write(inner, into);
            }
            case KeepHistory(var range, boolean takesRevision) ->
                ItemFields.write(into.u8(KEEP_HISTORY), range).bool(takesRevision);
            case ExpectWatch(var range) -> ItemFields.write(into.u8(EXPECT_WATCH), range);
            case FeedEdit edit -> FeedFields.write(into.u8(EDIT_FEED), edit);
            case Command.Upgrade _ -> into.u8(UPGRADE);
            case Command.StopProgram _ -> into.u8(STOP_PROGRAM);
            case Command.SetSecurity(var next) -> into.u8(SET_SECURITY).i64(next.version())
                    .bytes(next.content());
            case Command.Transfer(var to) -> {
                into.u8(TRANSFER).bool(to != null);
                if (to != null) into.node(to);
            }
        }
    }

    private static void writePlain(Command.Plain command, FieldWriter into) {
        switch (command) {
            case Command.Single single -> writeSingle(single, into);
            case Command.Batch(var commands) -> {
                into.u8(BATCH).i32(commands.size());
                for (var single : commands)
                    writeSingle(single, into);
            }
            case Command.Edit(var key, var how, var condition) -> {
                write(condition, into.u8(EDIT));
                write(how, into.bytes(key));
            }
            case Command.Expire expire -> {
                write(expire.expiry(), into.u8(EXPIRE).bytes(expire.key()));
                into.u8(code(expire.when())).bool(expire.givesBack());
            }
            case Command.Rename(var from, var to, boolean replaces) ->
                into.u8(RENAME).bytes(from).bytes(to).bool(replaces);
            case Command.Copy(var from, var to, boolean replaces) ->
                into.u8(COPY).bytes(from).bytes(to).bool(replaces);
            case Command.Clear() -> into.u8(CLEAR);
            case Command.DefinedCall any -> NamedCall.of(any.storeCall()).write(into.u8(CALL));
            case Command.InDatabase(int database, var inner) ->
                writePlain(inner, into.u8(IN_DATABASE).u8(database));
        }
    }

    private static void writeSingle(Command.Single single, FieldWriter into) {
        switch (single) {
            case Command.Put put -> {
                boolean plain = put.expiry() instanceof Expiry.Never && !put.givesBack();
                write(put.condition(), into.u8(plain ? PUT : PUT_2));
                into.bytes(put.key()).bytes(put.value());
                if (plain) return;
                write(put.expiry(), into);
                into.bool(put.givesBack());
            }
            case Command.Delete delete -> {
                write(delete.condition(), into.u8(delete.givesBack() ? DELETE_2 : DELETE));
                into.bytes(delete.key());
            }
        }
    }

    private static FieldWriter writeSteps(List<? extends StoreRequest> steps, FieldWriter into) {
        into.i32(steps.size());
        for (var step : steps) {
            if (step instanceof Read.Plain read)
                write(read, into);
            else
                write((Command) step, into);
        }
        return into;
    }

    static void write(Read.Plain read, FieldWriter into) {
        switch (read) {
            case Read.Get(var key) -> into.u8(GET).bytes(key);
            case Read.GetMany(var keys) -> {
                into.u8(GET_MANY).i32(keys.size());
                for (var key : keys)
                    into.bytes(key);
            }
            case Read.Count(var keys) -> {
                into.u8(COUNT).i32(keys.size());
                for (var key : keys)
                    into.bytes(key);
            }
            case Read.Size() -> into.u8(SIZE);
            case Read.Describe(var key) -> into.u8(DESCRIBE).bytes(key);
            case Read.Inspect(var key) -> into.u8(INSPECT).bytes(key);
            case Read.Measure(var key) -> into.u8(MEASURE).bytes(key);
            case Read.Fetch(var key, boolean withLongValue) ->
                into.u8(FETCH).bytes(key).bool(withLongValue);
            case Read.DefinedQuery query -> {
                NamedCall.of(query.storeCall()).write(into.u8(QUERY));
                into.i64(query.nowMillis()).i64(query.seed());
            }
            case Read.Unchanged(var watch) ->
                ItemFields.write(into.u8(UNCHANGED), watch);
            case Read.InDatabase(int database, var inner) ->
                write(inner, into.u8(READ_IN_DATABASE).u8(database));
        }
    }

    private static void write(Amendment how, FieldWriter into) {
        switch (how) {
            case Amendment.Add(long number) -> into.u8(ADD).i64(number);
            case Amendment.AddDecimal(var number) -> into.u8(ADD_DECIMAL).bytes(number);
            case Amendment.Append(var bytes) -> into.u8(APPEND).bytes(bytes);
            case Amendment.Overwrite(int offset, var bytes) ->
                into.u8(OVERWRITE).i32(offset).bytes(bytes);
        }
    }

    static void write(Expiry expiry, FieldWriter into) {
        switch (expiry) {
            case Expiry.Never _ -> into.u8(EXPIRES_NEVER);
            case Expiry.Keep _ -> into.u8(EXPIRES_AS_BEFORE);
            case Expiry.At(long millis) -> into.u8(EXPIRES_AT).i64(millis);
            case Expiry.In(long millis) -> into.u8(EXPIRES_IN).i64(millis);
        }
    }

    private static void write(Condition condition, FieldWriter into) {
        switch (condition) {
            case Condition.Always _ -> into.u8(ALWAYS);
            case Condition.Absent _ -> into.u8(ABSENT);
            case Condition.Vacant _ -> into.u8(VACANT);
            case Condition.Exists _ -> into.u8(EXISTS);
            case Condition.At(var modified) -> into.u8(AT).i64(modified.number());
            case Condition.ValueIs(var value) -> into.u8(VALUE_IS).bytes(value);
            case Condition.ValueIsNot(var value) -> into.u8(VALUE_IS_NOT).bytes(value);
        }
    }

    private static int code(When when) {
        return switch (when) {
            case ALWAYS -> 0;
            case STAYS -> 1;
            case EXPIRES -> 2;
            case LATER -> 3;
            case EARLIER -> 4;
            case EXPIRES_EARLIER -> 5;
        };
    }

    /// @throws IllegalArgumentException if the bytes are not a command
    public static Command decode(byte[] encoded, CallResolver calls) {
        return decode(new FieldReader(encoded), calls);
    }

    public static Command decode(FieldReader from, CallResolver calls) {
        int code = from.u8();
        var command = code == NUMBERED
                ? new NumberedWrite(from.bytes(), from.natural(), from.natural(),
                        from.bool() ? readWithKey(from.u8(), from, calls) : null)
                : readWithKey(code, from, calls);
        from.end("a command");
        return command;
    }

    /// Reads a command that may have an idempotency key.
    private static Command readWithKey(int code, FieldReader from, CallResolver calls) {
        return code == ONCE
                ? new Once(from.bytes(), read(from.u8(), from, calls))
                : read(code, from, calls);
    }

    private static Command read(int code, FieldReader from, CallResolver calls) {
        return switch (code) {
            case TXN -> TxnCodec.readTxn(from);
            case EDIT_LEASE -> TxnCodec.readLeaseEdit(from);
            case ADOPT -> TxnCodec.readAdopt(from);
            case KEEP_HISTORY -> new KeepHistory(ItemFields.readRange(from), from.bool());
            case EXPECT_WATCH -> new ExpectWatch(ItemFields.readRange(from));
            case EDIT_FEED -> FeedFields.readEdit(from);
            case TRANSACTION -> new Command.Transaction(
                    from.list(12, "watched keys", () -> ItemFields.readWatch(from)),
                    from.list(1, "steps", () -> readStep(from.u8(), from, calls)));
            case PROGRAM -> new Command.Program(from.bytes());
            case SEQUENCE -> new Sequence(
                    from.list(1, "steps", () -> readInSequence(from.u8(), from, calls)),
                    from.i32(), from.i64(), from.i64());
            case EDIT_SCRIPTS -> new ScriptEdit(from.i64(), from.oneOf(SCRIPT_EDITS), from.bytes());
            case EDIT_SETTINGS -> readSettingsEdit(from);
            case EDIT_NOTE -> new NoteEdit(from.text(), from.text(), from.text(),
                    from.list(1, "steps", () -> readPlain(from.u8(), from, calls)));
            case UPLOAD_PIECE -> new Upload.Piece(from.uuid(), from.i32(), from.bytes());
            case UPLOAD_FINISH ->
                new Upload.Finish(from.uuid(), from.i32(), from.u8(), readPut(from));
            case JOIN, REMOVE, MOVE, MOVE_WITH_RESP, SET_VOTERS, SET_LEASE_READS, TRANSFER,
                    UPGRADE, SET_SECURITY, STOP_PROGRAM, JOIN_AS_STANDBY, PLACE ->
                readChange(code, from);
            default -> readPlain(code, from, calls);
        };
    }

    private static void optional(FieldWriter into, @Nullable Address address) {
        into.bool(address != null);
        if (address != null) into.address(address);
    }

    private static @Nullable Address optional(FieldReader from) {
        return from.bool() ? from.address() : null;
    }

    private static SettingsEdit readSettingsEdit(FieldReader from) {
        var values = new EnumMap<Setting, String>(Setting.class);
        for (var each : from.list(4, "settings", () -> Map.entry(from.text(), from.text()))) {
            var setting = Setting.named(each.getKey());
            if (setting == null) throw new IllegalArgumentException("a setting is unknown here");
            values.put(setting, each.getValue());
        }
        return new SettingsEdit(values);
    }

    private static Command.Change readChange(int code, FieldReader from) {
        return switch (code) {
            case JOIN, JOIN_AS_STANDBY -> new Command.Join(from.uuid(), from.text(), from.address(),
                    from.address(), code == JOIN_AS_STANDBY);
            case PLACE -> new Command.Place(from.node(), PlacementFields.read(from));
            case REMOVE -> new Command.Remove(from.node());
            case MOVE -> new Command.Move(from.node(), from.address(),
                    from.address());
            case MOVE_WITH_RESP -> new Command.Move(from.node(), from.address(),
                    from.address(), new RespAddresses(optional(from), optional(from)));
            case SET_VOTERS -> new Command.SetVoters(from.i32());
            case SET_LEASE_READS -> new Command.SetLeaseReads(from.bool());
            case TRANSFER -> new Command.Transfer(from.bool() ? from.node() : null);
            case UPGRADE -> new Command.Upgrade();
            case STOP_PROGRAM -> new Command.StopProgram();
            case SET_SECURITY -> new Command.SetSecurity(
                    new SecurityRecord(from.i64(), from.bytes()));
            default -> throw new IllegalArgumentException("no change has code " + code);
        };
    }

    private static StoreRequest readInSequence(int code, FieldReader from, CallResolver calls) {
        return code == TRANSACTION || code == PROGRAM
                ? read(code, from, calls)
                : readStep(code, from, calls);
    }

    private static Step readStep(int code, FieldReader from, CallResolver calls) {
        return code >= GET ? readPlainRead(code, from, calls) : readPlain(code, from, calls);
    }

    static Read.Plain readPlainRead(int code, FieldReader from, CallResolver calls) {
        return code == READ_IN_DATABASE
                ? new Read.InDatabase(from.u8(), readRead(from.u8(), from, calls))
                : readRead(code, from, calls);
    }

    private static Read.Plain readRead(int code, FieldReader from, CallResolver calls) {
        return switch (code) {
            case GET -> new Read.Get(from.bytes());
            case GET_MANY -> new Read.GetMany(from.list(4, "keys", from::bytes));
            case COUNT -> new Read.Count(from.list(4, "keys", from::bytes));
            case SIZE -> new Read.Size();
            case DESCRIBE -> new Read.Describe(from.bytes());
            case INSPECT -> new Read.Inspect(from.bytes());
            case MEASURE -> new Read.Measure(from.bytes());
            case FETCH -> new Read.Fetch(from.bytes(), from.bool());
            case QUERY ->
                new Read.DefinedQuery(calls.resolve(NamedCall.read(from)), from.i64(), from.i64());
            case UNCHANGED -> new Read.Unchanged(ItemFields.readWatch(from));
            default -> throw new IllegalArgumentException("no read has code " + code);
        };
    }

    private static Command.Plain readPlain(int code, FieldReader from, CallResolver calls) {
        return code == IN_DATABASE
                ? new Command.InDatabase(from.u8(), readWithoutDatabase(from.u8(), from, calls))
                : readWithoutDatabase(code, from, calls);
    }

    private static Command.Plain readWithoutDatabase(int code, FieldReader from,
            CallResolver calls) {
        return switch (code) {
            case CALL -> new Command.DefinedCall(calls.resolve(NamedCall.read(from)));
            case BATCH ->
                new Command.Batch(from.lazyList(1, "commands", in -> readSingle(in.u8(), in)));
            case EDIT -> {
                var condition = readCondition(from);
                yield new Command.Edit(from.bytes(), readAmendment(from), condition);
            }
            case EXPIRE ->
                new Command.Expire(from.bytes(), readExpiry(from), readWhen(from), from.bool());
            case RENAME -> new Command.Rename(from.bytes(), from.bytes(), from.bool());
            case COPY -> new Command.Copy(from.bytes(), from.bytes(), from.bool());
            case CLEAR -> new Command.Clear();
            default -> readSingle(code, from);
        };
    }

    private static Command.Put readPut(FieldReader from) {
        if (readSingle(from.u8(), from) instanceof Command.Put put) return put;
        throw new IllegalArgumentException("an upload ends with a put");
    }

    private static Command.Single readSingle(int code, FieldReader from) {
        return switch (code) {
            case PUT, PUT_2 -> {
                var condition = readCondition(from);
                Bytes key = from.bytes();
                Bytes value = from.bytes();
                yield code == PUT
                        ? new Command.Put(key, value, condition)
                        : new Command.Put(key, value, condition, readExpiry(from), from.bool());
            }
            case DELETE, DELETE_2 -> {
                var condition = readCondition(from);
                yield new Command.Delete(from.bytes(), condition, code == DELETE_2);
            }
            default -> throw new IllegalArgumentException("no command has code " + code);
        };
    }

    private static Condition readCondition(FieldReader from) {
        int code = from.u8();
        return switch (code) {
            case ALWAYS -> Condition.ALWAYS;
            case ABSENT -> Condition.ABSENT;
            case VACANT -> Condition.VACANT;
            case EXISTS -> Condition.EXISTS;
            case AT -> new Condition.At(from.revision());
            case VALUE_IS -> new Condition.ValueIs(from.bytes());
            case VALUE_IS_NOT -> new Condition.ValueIsNot(from.bytes());
            default -> throw new IllegalArgumentException("no condition has code " + code);
        };
    }

    static Expiry readExpiry(FieldReader from) {
        int code = from.u8();
        return switch (code) {
            case EXPIRES_NEVER -> Expiry.NEVER;
            case EXPIRES_AS_BEFORE -> Expiry.KEEP;
            case EXPIRES_AT -> new Expiry.At(from.i64());
            case EXPIRES_IN -> new Expiry.In(from.i64());
            default -> throw new IllegalArgumentException("no expiry has code " + code);
        };
    }

    private static Amendment readAmendment(FieldReader from) {
        int code = from.u8();
        return switch (code) {
            case ADD -> new Amendment.Add(from.i64());
            case ADD_DECIMAL -> new Amendment.AddDecimal(from.bytes());
            case APPEND -> new Amendment.Append(from.bytes());
            case OVERWRITE -> new Amendment.Overwrite(from.i32(), from.bytes());
            default -> throw new IllegalArgumentException("no amendment has code " + code);
        };
    }

    private static When readWhen(FieldReader from) {
        int code = from.u8();
        for (var when : When.values()) {
            if (code(when) == code) return when;
        }
        throw new IllegalArgumentException("no expire condition has code " + code);
    }

    public static boolean isScript(byte[] encoded) {
        return encoded[0] == PROGRAM;
    }

    public static boolean setsSecurity(byte[] encoded) {
        return encoded.length > 0 && encoded[0] == SET_SECURITY;
    }
}
