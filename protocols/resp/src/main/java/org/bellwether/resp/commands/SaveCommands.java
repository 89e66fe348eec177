package org.bellwether.resp.commands;

import static org.bellwether.redis.command.CommandFlag.ADMIN;
import static org.bellwether.redis.command.CommandFlag.FAST;
import static org.bellwether.redis.command.CommandFlag.LOADING;
import static org.bellwether.redis.command.CommandFlag.NOSCRIPT;
import static org.bellwether.redis.command.CommandFlag.STALE;

import java.time.Instant;
import java.util.List;
import org.bellwether.api.Outcome;
import org.bellwether.archive.backups.BackupNote;
import org.bellwether.redis.command.AclCategory;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.redis.toolkit.OutcomeErrors;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.permissions.AccessRequirement;
import org.bellwether.resp.session.CommandContext;
import org.bellwether.resp.session.RespRequest;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.resp.session.Session;
import org.bellwether.resp.table.CommandRow.Group;
import org.jspecify.annotations.Nullable;

/// `BGSAVE` and `LASTSAVE`, which are about the scheduled backups.
final class SaveCommands {
    private static final Group SERVER = new Group("server");

    private SaveCommands() {}

    static List<ServedCommand> rows() {
        return List.of(
                SERVER.command("bgsave", -1, ADMIN, NOSCRIPT, CommandFlag.NO_ASYNC_LOADING)
                        .needs(AccessRequirement.ADMIN)
                        .with(ServedCommand.Trait.NOT_IN_TRANSACTION).exclusive(SaveCommands::save)
                        .since("1.0.0",
                                "Asks for a full backup in addition to those of the schedule."),
                SERVER.command("lastsave", 1, LOADING, STALE, FAST)
                        .in(AclCategory.ADMIN, AclCategory.DANGEROUS)
                        .tips("nondeterministic_output")
                        .needs(AccessRequirement.LOGIN)
                        .simple(SaveCommands::lastSave)
                        .since("1.0.0", "Returns when the last scheduled backup was checked."));
    }

    /// A script runs off the loop, and cannot read the note.
    private static void lastSave(CommandContext context, Arguments arguments, ReplyWriter out) {
        out.integer(lastSaveSeconds(context instanceof Session session
                ? BackupNote.of(session.server().store().settings())
                : null));
    }

    /// Without a schedule it is now, because every write is saved.
    static long lastSaveSeconds(@Nullable BackupNote note) {
        return note == null
                ? Instant.now().getEpochSecond()
                : note.number(BackupNote.Field.CHECKED) / 1000;
    }

    private static void save(RespRequest request) {
        var arguments = request.arguments();
        if (arguments.count() > 2
                || arguments.count() == 2 && !arguments.text(1).equalsIgnoreCase("schedule"))
            throw CommandError.syntax();
        var store = request.session().server().store();
        var client = request.session().auth().store();
        BackupNote.change(store, BackupNote.requesting(store), RespRequest.TIMEOUT,
                (outcome, note) -> {
                    var answered = BackupNote.outcomeOfRequest(store, outcome, note);
                    client.recordChange("backups", "now", answered);
                    request.answer(answered instanceof Outcome.Applied
                            ? out -> out.simpleString("Background saving started")
                            : out -> out.error(OutcomeErrors.of(answered)));
                });
    }
}
