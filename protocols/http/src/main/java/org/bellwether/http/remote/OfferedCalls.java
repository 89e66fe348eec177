package org.bellwether.http.remote;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.List;
import java.util.UUID;
import org.bellwether.api.Adopt;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.Command;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.FeedRead;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.Sequence;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Txn;
import org.bellwether.api.TxnRead;
import org.bellwether.api.Upload;
import org.bellwether.contract.request.RequestDescription;
import org.bellwether.fields.CallResolver;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.ReadCodec;
import org.bellwether.fields.RemoteCall;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.UserStore;
import org.jspecify.annotations.Nullable;

/// Decodes the calls of one request, and accepts only a fixed list of commands and reads, also within
/// others. Wherever a request names a user or permissions, it gets those of the login instead.
///
/// The switches have no `default`, so a new command is not offered until it is added here.
final class OfferedCalls {
    /// Limit for the keys, operations and steps of a call. Each is an object on the node's heap.
    static final int PARTS_MAX = 65_536;
    private static final int PART_BYTES = 80;
    private static final CallResolver NO_REDIS_COMMANDS = _ -> {
        throw new IllegalArgumentException("send Redis commands to the Redis port");
    };

    private final UserStore user;
    private final UUID client;
    private long parts;

    OfferedCalls(UserStore user, UUID client) {
        this.user = user;
        this.client = client;
    }

    /// Returns about how much memory the calls take beside their bytes, as far as they are decoded.
    long objectBytes() {
        return parts * PART_BYTES;
    }

    private FieldReader readerOf(RemoteCall call) {
        long partsMax = parts + PARTS_MAX;
        return new FieldReader(call.encoded()).beforeEachList(length -> {
            if (parts + length > partsMax) {
                throw new IllegalArgumentException(
                        "it has more than " + PARTS_MAX + " keys, operations and steps");
            }
            parts += length;
        });
    }

    /// @throws IllegalArgumentException if the read is malformed, or not offered
    Read readOf(RemoteCall.OfRead call) {
        return offered(ReadCodec.decode(readerOf(call), NO_REDIS_COMMANDS));
    }

    private Read offered(Read read) {
        return switch (read) {
            // A Redis command cannot be among these, because it is not decoded.
            case Read.Plain _, Read.Scan _, Read.ScanDatabase _, RangeRead _, ChangesRead _, TxnRead _ ->
                read;
            case FeedRead.Describe it -> new FeedRead.Describe(it.name(), readable());
            case FeedRead.Next it -> new FeedRead.Next(it.name(), it.after(), readable());
            case Read.Program _ -> throw notOffered(read);
        };
    }

    /// @throws IllegalArgumentException if the command is malformed, or not offered
    Command commandOf(RemoteCall.OfWrite call) {
        var numbering = call.numbering();
        if (numbering == null) return decode(call);
        return new NumberedWrite(slotOf(numbering.slot()), numbering.number(),
                numbering.untilMillis(), call.encoded().hasRemaining() ? decode(call) : null);
    }

    private Command decode(RemoteCall call) {
        return offered(CommandCodec.decode(readerOf(call), NO_REDIS_COMMANDS));
    }

    /// No idempotency key begins with a zero byte, because each begins with its user.
    private Bytes slotOf(int slot) {
        var name = user.login().user().getBytes(ISO_8859_1);
        return Bytes.wrap(new FieldWriter(1 + name.length + 16 + 2).u8(0).raw(name).uuid(client)
                .u16(slot).toBytes());
    }

    private Command offered(Command command) {
        return switch (command) {
            case Command.Plain plain -> offered(plain);
            case Command.Transaction transaction -> {
                for (var step : transaction.steps())
                    if (step instanceof Command.Plain plain) offered(plain);
                yield transaction;
            }
            case Txn _, KeepHistory _, FeedEdit.Create _, FeedEdit.Delete _ -> command;
            case Once(var id, var inner) -> user.once(id, offered(inner));
            case FeedEdit.Acknowledge it ->
                new FeedEdit.Acknowledge(it.name(), it.position(), readable());
            case LeaseEdit.Grant it ->
                new LeaseEdit.Grant(it.id(), it.ttlMillis(), user.login().user());
            case LeaseEdit.Renew it -> new LeaseEdit.Renew(it.id(), user.leaseUser());
            case LeaseEdit.Describe it -> new LeaseEdit.Describe(it.id(), user.leaseUser());
            case LeaseEdit.Revoke it -> new LeaseEdit.Revoke(it.id(), user.leaseUser());
            case LeaseEdit.Enumerate _ -> new LeaseEdit.Enumerate(user.leaseUser());
            case LeaseEdit.End _, Command.Program _, Command.Change _, Upload _, ScriptEdit _, SettingsEdit _, NoteEdit _, Adopt _, Sequence _, ExpectWatch _, NumberedWrite _ ->
                throw notOffered(command);
        };
    }

    private static Command.Plain offered(Command.Plain command) {
        return switch (command) {
            case Command.Single _, Command.Batch _, Command.Edit _, Command.Expire _, Command.Rename _, Command.Copy _ ->
                command;
            case Command.InDatabase(int database, var inner) ->
                new Command.InDatabase(database, offered(inner));
            case Command.Clear _, Command.DefinedCall _ -> throw notOffered(command);
        };
    }

    private List<Bytes> readable() {
        return user.access().prefixesWith(Permission.READ);
    }

    private static IllegalArgumentException notOffered(StoreRequest request) {
        return new IllegalArgumentException(
                "only an embedded node performs a " + request.getClass().getSimpleName());
    }

    /// Whether the user may write a key in any database.
    static boolean mayWrite(Access access) {
        return access.mayWriteAnyKey() || access.databases().numbers().stream()
                .anyMatch(database -> access.in(database).mayWriteAnyKey());
    }

    /// Checks the permissions that a write needs here, but not on other routes: this one returns
    /// whole outcomes, and that of a failed condition has the key's value.
    @Nullable
    Refusal refusalOf(Command command) {
        var access = user.access();
        if (access.isAdmin()) return null;
        // Settling writes a row. Any other write has a row only if its command has changed something.
        if (command instanceof NumberedWrite it && it.command() == null && !mayWrite(access))
            return new Refusal.Forbidden("this user may not change keys");
        for (var part : RequestDescription.of(command).parts()) {
            if (!(part.request() instanceof Command.Plain step) || step.valuesMax() == 0) continue;
            var refusal = access.in(part.database()).checkEach(step.keys());
            if (refusal != null) return refusal;
        }
        return null;
    }
}
