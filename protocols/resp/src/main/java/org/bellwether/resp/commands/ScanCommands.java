package org.bellwether.resp.commands;

import static org.bellwether.redis.command.CommandFlag.READONLY;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.frontend.security.Access;
import org.bellwether.frontend.security.Permission;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.glob.Glob;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.resp.listing.CursorSearch;
import org.bellwether.resp.listing.KeyListing;
import org.bellwether.resp.listing.RandomKey;
import org.bellwether.resp.listing.ReadablePage;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.ServedCommand.Trait;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// `SCAN`, `KEYS` and `RANDOMKEY`. The store returns keys in pages and in their order. A user gets the keys that it may read.
final class ScanCommands {
    private static final Group KEY = new Group("generic", AclCategory.KEYSPACE);
    private static final int DEFAULT_COUNT = 10;
    private static final Glob ALL = compile(new byte[]{'*'});

    private ScanCommands() {}

    static List<ServedCommand> rows() {
        return List.of(
                KEY.command("keys", 2, READONLY).in(AclCategory.DANGEROUS)
                        .tips("request_policy:all_shards", "nondeterministic_output_order")
                        .cost("O(N) where N is the number of keys in the database.")
                        .needs(AccessRequirement.KEYS).exclusive(ScanCommands::keys)
                        .with(Trait.SCANS).inScript(ScriptScans::keys)
                        .since("1.0.0", "Returns all keys that match a pattern."),
                KEY.command("randomkey", 1, READONLY)
                        .tips("request_policy:all_shards", "response_policy:special",
                                "nondeterministic_output")
                        .needs(AccessRequirement.KEYS).exclusive(RandomKey::reply)
                        .with(Trait.SCANS)
                        .inScript((script, _, out) -> RandomKey.reply(script, out))
                        .since("1.0.0", "Returns a random key."),
                KEY.command("scan", -2, READONLY)
                        .tips("nondeterministic_output", "request_policy:special",
                                "response_policy:special")
                        .cost("O(1) for every call, O(N) for all of N keys.")
                        .needs(AccessRequirement.KEYS).exclusive(ScanCommands::scan)
                        .with(Trait.SCANS).inScript(ScriptScans::scan)
                        .since("2.8.0", "Returns the keys of the database in pages."));
    }

    static Glob compile(byte[] pattern) {
        var glob = Glob.compile(pattern);
        if (glob == null) throw new CommandError(Glob.TOO_LONG.error());
        return glob;
    }

    private static void keys(RespRequest request) {
        var pattern = compile(request.arguments().raw(1));
        KeyListing.list(request, pattern.prefix(), pattern::matchesKey);
    }

    /// The arguments of `SCAN`.
    record ScanOptions(long cursor, long count, Glob pattern, @Nullable String type) {
        List<Bytes> matching(Result.TypedPage page) {
            var matching = new ArrayList<Bytes>();
            for (int i = 0; i < page.keys().size(); i++) {
                if (type != null && !type.equalsIgnoreCase(page.types().get(i))) continue;
                var key = page.keys().get(i);
                if (pattern.matchesKey(key.array())) matching.add(key);
            }
            return matching;
        }
    }

    static ScanOptions scanOptions(Arguments arguments) {
        long cursor = arguments.integer(1, 0, Long.MAX_VALUE, "ERR invalid cursor");
        long count = DEFAULT_COUNT;
        var pattern = ALL;
        String type = null;
        for (int i = 2; i < arguments.count(); i += 2) {
            boolean hasNext = i + 1 < arguments.count();
            if (hasNext && arguments.is(i, "count")) {
                count = arguments.integer(i + 1);
                if (count < 1) throw CommandError.syntax();
            } else if (hasNext && arguments.is(i, "match")) {
                pattern = compile(arguments.raw(i + 1));
            } else if (hasNext && arguments.is(i, "type")) {
                type = arguments.text(i + 1);
            } else {
                throw CommandError.syntax();
            }
        }
        return new ScanOptions(cursor, count, pattern, type);
    }

    private static void scan(RespRequest request) {
        var options = scanOptions(request.arguments());
        var cursors = request.session().server().cursors();
        int database = request.session().database();
        long cursor = options.cursor;
        var prefix = options.pattern.prefix();
        int pageSize = (int) Math.min(options.count, Limits.SCAN_KEYS_MAX);
        request.setFormat((result, out) -> {
            var page = (Result.TypedPage) result;
            var keys = page.keys();
            out.array(2);
            out.bulkString(keys.size() < pageSize ? 0 : cursors.add(database, keys.getLast()));
            ReplyFormats.writeKeys(options.matching(page), out);
        });
        Consumer<@Nullable Bytes> readPage = after -> ReadablePage.read(request,
                new Read.Scan(prefix, after, pageSize), request);
        var after = cursor == 0
                ? null
                : ifReadable(request.session().access(), cursors.key(database, cursor));
        if (cursor == 0 || after != null) {
            readPage.accept(after);
        } else {
            CursorSearch.start(request, prefix, cursor, readPage);
        }
    }

    /// All users share the cursors. Where a reply continues would tell about a key of another user.
    static @Nullable Bytes ifReadable(Access access, @Nullable Bytes key) {
        return key != null && access.allows(Permission.READ, key) ? key : null;
    }
}
