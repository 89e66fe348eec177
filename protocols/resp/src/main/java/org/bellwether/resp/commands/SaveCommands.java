package org.bellwether.resp.commands;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Outcome;
import org.bellwether.archive.backups.BackupNote;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.config.RedisConf;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.scripts.NodeScripts;
import org.bellwether.resp.session.CommandContext;
import org.bellwether.resp.session.RespPortState;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ScriptContext;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// `SAVE`, `BGSAVE` and `LASTSAVE`, which are about the scheduled backups and the [DumpSaves].
final class SaveCommands {
    private static final Group SERVER = new Group("server");

    private static final RespRequest.Reply STARTED = out -> out
            .simpleString("Background saving started");

    private final NodeScripts scripts;

    private SaveCommands(NodeScripts scripts) {
        this.scripts = scripts;
    }

    static List<ServedCommand> rows(NodeScripts scripts, RedisConf conf) {
        var commands = new SaveCommands(scripts);
        var rows = new ArrayList<>(List.of(
                saving("bgsave", -1).exclusive(request -> commands.save(request, false))
                        .since("1.0.0",
                                "Asks for an extra scheduled backup. Under `bell redis-server`, it also writes `dump.rdb`."),
                SERVER.command("lastsave", 1, LOADING, STALE, FAST)
                        .in(AclCategory.ADMIN, AclCategory.DANGEROUS)
                        .tips("nondeterministic_output")
                        .needs(AccessRequirement.LOGIN)
                        .simple(SaveCommands::lastSave)
                        .since("1.0.0", "Returns the time of the last save or scheduled backup.")));
        if (conf.dump() != null) {
            rows.add(saving("save", 1).exclusive(request -> commands.save(request, true))
                    .since("1.0.0", "Like `BGSAVE`, but waits for the file."));
        }
        return rows;
    }

    private static CommandRow saving(String name, int arity) {
        return SERVER.command(name, arity, ADMIN, NOSCRIPT, CommandFlag.NO_ASYNC_LOADING)
                .needs(AccessRequirement.ADMIN).with(ServedCommand.Trait.NOT_IN_TRANSACTION);
    }

    private static void lastSave(CommandContext context, Arguments arguments, ReplyWriter out) {
        out.integer(context instanceof ScriptContext script
                ? script.withLoop(() -> lastSaveSeconds(script.port()))
                : lastSaveSeconds(((Session) context).server()));
    }

    /// Without a file or a schedule it is now, because every write is saved.
    static long lastSaveSeconds(@Nullable RespPortState port) {
        var saves = port == null ? null : port.node().saves();
        if (saves != null) return saves.lastSaveSeconds();
        var note = port == null ? null : BackupNote.of(port.store().settings());
        return note == null
                ? Instant.now().getEpochSecond()
                : note.number(BackupNote.Field.CHECKED) / 1000;
    }

    private void save(RespRequest request, boolean waitsForFile) {
        var arguments = request.arguments();
        if (arguments.count() > 2
                || arguments.count() == 2 && !arguments.text(1).equalsIgnoreCase("schedule"))
            throw CommandError.syntax();
        var store = request.session().server().store();
        var client = request.session().auth().store();
        var saves = request.session().server().node().saves();
        if (saves != null) saves.onRequest();
        BackupNote.change(store, BackupNote.requesting(store), RespRequest.TIMEOUT,
                (caughtUp, note) -> {
                    var ofBackup = BackupNote.outcomeOfRequest(store, caughtUp, note);
                    var outcome = saves == null ? ofBackup : caughtUp;
                    client.recordChange("backups", "now", outcome);
                    if (!(outcome instanceof Outcome.Applied)) {
                        if (saves != null) saves.onRefused();
                        request.answer(out -> out.error(OutcomeErrors.of(outcome)));
                        return;
                    }
                    if (saves != null) {
                        var written = saves.save(note != null && ofBackup instanceof Outcome.Applied
                                ? note.number(BackupNote.Field.WANTED)
                                : 0, () -> scripts.functionCodes(store));
                        if (waitsForFile) answerAfter(written, request);
                    }
                    if (!waitsForFile) request.answer(STARTED);
                });
    }

    private static void answerAfter(CompletableFuture<String> written, RespRequest request) {
        var _ = written.thenAccept(error -> request
                .answer(error.isEmpty() ? ReplyWriter::ok : out -> out.error(error)));
    }
}
