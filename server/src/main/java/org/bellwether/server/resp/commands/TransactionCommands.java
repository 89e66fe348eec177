package org.bellwether.server.resp.commands;

import static org.bellwether.server.resp.connection.CommandFlag.ALLOW_BUSY;
import static org.bellwether.server.resp.connection.CommandFlag.FAST;
import static org.bellwether.server.resp.connection.CommandFlag.LOADING;
import static org.bellwether.server.resp.connection.CommandFlag.NOSCRIPT;
import static org.bellwether.server.resp.connection.CommandFlag.SKIP_SLOWLOG;
import static org.bellwether.server.resp.connection.CommandFlag.STALE;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.server.resp.connection.AclCategory;
import org.bellwether.server.resp.connection.CommandInfo;
import org.bellwether.server.resp.connection.CommandPlan;
import org.bellwether.server.resp.connection.CommandRow;
import org.bellwether.server.resp.connection.CommandRow.Group;
import org.bellwether.server.resp.connection.KeyFlag;
import org.bellwether.server.resp.connection.Permission;
import org.bellwether.server.resp.connection.RespRequest;
import org.bellwether.server.resp.connection.Session;
import org.bellwether.server.resp.protocol.Arguments;
import org.bellwether.server.resp.protocol.CommandError;
import org.bellwether.server.resp.protocol.ReplyFormats;
import org.bellwether.server.resp.protocol.RespWriter;
import org.bellwether.server.resp.scripts.NodeScripts;
import org.jspecify.annotations.Nullable;

/// `MULTI`, `WATCH` and the other commands about transactions. [Transaction] runs `EXEC`.
final class TransactionCommands {
    private static final Group TRANSACTION = new Group("transactions", AclCategory.TRANSACTION);

    private TransactionCommands() {}

    static List<CommandInfo> rows(NodeScripts scripts) {
        return List.of(
                command("discard", 1).immediate(TransactionCommands::discard)
                        .cost("O(N) where N is the number of queued commands.")
                        .since("2.0.0", "Discards the transaction."),
                TRANSACTION.command("exec", 1, NOSCRIPT, LOADING, STALE, SKIP_SLOWLOG)
                        .needs(Permission.KEYS)
                        .exclusive(request -> Transaction.execute(request, scripts))
                        .cost("Depends on commands in the transaction")
                        .since("1.2.0", "Runs the queued commands atomically."),
                command("multi", 1).immediate(TransactionCommands::multi)
                        .since("1.2.0", "Begins a transaction."),
                command("unwatch", 1).immediate(TransactionCommands::unwatch)
                        .since("2.2.0", "Stops watching all keys."),
                command("watch", -2).keysEvery(1, KeyFlag.RO)
                        .needs(Permission.KEYS).exclusive(TransactionCommands::watch)
                        .cost("O(1) for every key.")
                        .since("2.2.0", "Makes the next transaction fail if one of the keys"
                                + " changes before it."));
    }

    private static CommandRow command(String name, int arity) {
        return TRANSACTION.command(name, arity, NOSCRIPT, LOADING, STALE, FAST, ALLOW_BUSY)
                .needs(Permission.LOGIN);
    }

    private static void multi(Session session, Arguments arguments, RespWriter out) {
        session.multi().begin();
        out.ok();
    }

    private static void discard(Session session, Arguments arguments, RespWriter out) {
        if (!session.multi().isOpen()) throw new CommandError("ERR DISCARD without MULTI");
        session.multi().end();
        out.ok();
    }

    private static void unwatch(Session session, Arguments arguments, RespWriter out) {
        session.multi().unwatch();
        out.ok();
    }

    private static void watch(RespRequest request) {
        var multi = request.session().multi();
        if (multi.isOpen()) throw new CommandError("ERR WATCH inside MULTI is not allowed");
        multi.beginWatch();
        var keys = request.arguments().allBytes();
        multi.requireRoomToWatch(keys);
        new Watching(request, keys).start();
    }

    /// Reads when each key was last written. The keys are read one by one, so that their values are never in memory
    /// together.
    private static final class Watching {
        private final RespRequest request;
        private final int database;
        private final List<Bytes> keys;
        private final Revision[] modified;
        private Revision seen = Revision.NONE;
        private int missing;
        private @Nullable Outcome failure;

        Watching(RespRequest request, List<Bytes> keys) {
            this.request = request;
            this.database = request.session().database();
            this.keys = keys;
            this.modified = new Revision[keys.size()];
            this.missing = keys.size();
        }

        void start() {
            for (int i = 0; i < modified.length; i++) {
                int index = i;
                request.read(CommandPlan.inDatabase(database, new Read.Describe(keys.get(i))),
                        outcome -> accept(index, outcome));
            }
        }

        private void accept(int index, Outcome outcome) {
            if (outcome instanceof Outcome.Applied(var result, var at)) {
                var value = ReplyFormats.value(result);
                modified[index] = value == null ? Revision.NONE : value.modified();
                seen = at;
            } else if (failure == null) {
                failure = outcome;
            }
            if (--missing > 0) return;
            request.setFormat((_, out) -> watch(out));
            request.accept(failure == null
                    ? new Outcome.Applied(Result.Absent.ABSENT, seen)
                    : failure);
        }

        private void watch(RespWriter out) {
            var multi = request.session().multi();
            for (int i = 0; i < modified.length; i++)
                multi.watch(database, keys.get(i), modified[i]);
            multi.endWatch();
            out.ok();
        }
    }
}
