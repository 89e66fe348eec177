package org.bellwether.redis.dump;

import static org.bellwether.redis.command.CommandFlag.DENYOOM;
import static org.bellwether.redis.command.CommandFlag.READONLY;
import static org.bellwether.redis.command.CommandFlag.WRITE;
import static org.bellwether.redis.command.Family.KEY;
import static org.bellwether.redis.command.KeyFlag.ACCESS;
import static org.bellwether.redis.command.KeyFlag.OW;
import static org.bellwether.redis.command.KeyFlag.RO;
import static org.bellwether.redis.command.KeyFlag.UPDATE;

import java.util.List;
import org.bellwether.api.Expiry;
import org.bellwether.api.Limits;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.scope.StagedDatabase;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandDefinition;
import org.bellwether.redis.command.Invocation;
import org.bellwether.redis.hash.StoredHash;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.redis.rdb.RdbReader;
import org.bellwether.redis.toolkit.CommandError;

/// The commands on Redis's format for single values: `DUMP` and `RESTORE`.
public final class DumpCommands {
    private static final int FREQUENCY_MAX = 255;

    private DumpCommands() {}

    public static List<CommandDefinition> definitions() {
        return List.of(
                KEY.command("dump", 2, READONLY).key(RO, ACCESS)
                        .tips("nondeterministic_output").linearIn("bytes")
                        .handledBy(DumpCommands::dump)
                        .since("2.6.0", "Returns a value in the format that RESTORE takes."),
                KEY.command("restore", -4, WRITE, DENYOOM).in(AclCategory.DANGEROUS)
                        .key(OW, UPDATE).linearIn("bytes").takesPayload()
                        .handledBy(DumpCommands::restore)
                        .since("2.6.0", "Creates a key from the reply to DUMP."));
    }

    private static void dump(Invocation call) {
        var key = call.key(1);
        var type = call.keys().type(key);
        // All fields of a hash may have expired before its timer has run.
        if (type == null || (type == ValueType.HASH && StoredHash.of(call, key).size() == 0)) {
            call.reply().nullBulkString();
        } else {
            ValueDumper.reply(call, key, type);
        }
    }

    private record Options(boolean replaces, boolean isDate) {}

    /// `IDLETIME` and `FREQ` serve eviction, so they are checked and have no effect.
    private static Options parseOptions(Invocation call) {
        boolean replaces = false;
        boolean isDate = false;
        boolean hasIdleTime = false;
        boolean hasFrequency = false;
        for (int i = 4; i < call.count(); i++) {
            boolean hasValue = i + 1 < call.count();
            if (call.is(i, "replace")) {
                replaces = true;
            } else if (call.is(i, "absttl")) {
                isDate = true;
            } else if (call.is(i, "idletime") && hasValue && !hasFrequency) {
                hasIdleTime = true;
                if (call.integer(++i) < 0)
                    throw new CommandError("ERR Invalid IDLETIME value, must be >= 0");
            } else if (call.is(i, "freq") && hasValue && !hasIdleTime) {
                hasFrequency = true;
                long frequency = call.integer(++i);
                if (frequency < 0 || frequency > FREQUENCY_MAX)
                    throw new CommandError("ERR Invalid FREQ value, must be >= 0 and <= 255");
            } else {
                throw CommandError.syntax();
            }
        }
        return new Options(replaces, isDate);
    }

    private static void restore(Invocation call) {
        var options = parseOptions(call);
        var keys = call.keys();
        var key = call.key(1);
        if (!options.replaces && keys.type(key) != null)
            throw new CommandError("BUSYKEY Target key name already exists.");
        long millis = call.integer(2);
        if (millis < 0) throw new CommandError("ERR Invalid TTL value, must be >= 0");
        var payload = new PayloadInput(call, call.raw(3));
        boolean existed = keys.delete(key);
        try {
            new ValueRestorer(call, key).restore(payload, RdbReader.versionOf(call.raw(3)));
        } catch (RdbFormatException corrupt) {
            throw new CommandError("ERR Bad data format");
        }
        if (options.isDate && millis > 0 && millis <= call.nowMillis()
                && !call.clocks().holdsExpiry())
            keys.delete(key);
        if (keys.type(key) != null) {
            if (millis > 0) keys.setExpiry(key, expiry(millis, options.isDate));
            keys.announce(key, StagedDatabase.GENERIC_EVENT, "restore");
        } else if (existed) {
            keys.announce(key, StagedDatabase.GENERIC_EVENT, "del");
        }
        call.reply().ok();
    }

    private static Expiry expiry(long millis, boolean isDate) {
        return isDate
                ? new Expiry.At(millis)
                : new Expiry.In(Math.min(millis, Limits.LIFETIME_MILLIS_MAX));
    }
}
