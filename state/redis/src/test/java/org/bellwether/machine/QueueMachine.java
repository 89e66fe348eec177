package org.bellwether.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Command.Expire.When;
import org.bellwether.api.Expiry;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NodeId;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.Step;
import org.bellwether.contract.Draft;
import org.bellwether.contract.KeySelection;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.PopId;
import org.bellwether.jobs.JobLibraries;
import org.bellwether.machine.call.KeepingPop;
import org.bellwether.machine.call.PopRelease;
import org.bellwether.machine.rows.KeptTotals;
import org.bellwether.machine.scope.Take;
import org.bellwether.redis.RedisCommands;

/// A leader with redelivery for the keys that begin with `q`, which plays lines of commands.
final class QueueMachine {
    static final Command ENABLE = new SettingsEdit(Map.of(Setting.REDELIVER_PREFIXES, "q"));

    private static final NodeId NODE = new NodeId(new UUID(1, 2));

    final LeadingMachine leader;
    /// Newest first.
    final List<PopId> pops = new ArrayList<>();
    /// Of the last write, like [#takes].
    boolean hasOnlyRemoved;
    List<Take> takes = List.of();

    private long millis = 1_700_000_000_000L;

    QueueMachine(int version) {
        leader = new LeadingMachine(version, millis);
        write(ENABLE);
    }

    Outcome write(Command command) {
        var forwarded = CommandCodec.decode(CommandCodec.encode(command), RedisCommands.ALL);
        var outcome = new Outcome[1];
        leader.lead(millis, entry -> {
            outcome[0] = entry.perform(forwarded, this::run);
            hasOnlyRemoved = forwarded.onlyRemoves() && entry.hasOnlyRemoved() && !entry.hasGrown();
            takes = entry.takes();
        });
        return outcome[0];
    }

    /// Runs commands that commas separate. The script replies with those that begin with `>`.
    private Bytes run(Bytes code, Draft draft) {
        var replies = new ArrayList<Bytes>();
        for (var line : code.toUtf8().split(", ", -1)) {
            var result = draft.perform(step(line.replace(">", ""), false)).orThrow().result();
            if (line.startsWith(">")) replies.add(((Result.Output) result).bytes());
        }
        draft.keepRemoved(Bytes.wrap(nextPop().encode()), replies);
        return Bytes.EMPTY;
    }

    private PopId nextPop() {
        pops.addFirst(new PopId(NODE, pops.size()));
        return pops.getFirst();
    }

    private Step step(String line, boolean isSingle) {
        var words = line.split(" ", -1);
        var key = Bytes.utf8(words[Math.min(1, words.length - 1)]);
        return switch (words[0]) {
            case "DB1" ->
                new Command.InDatabase(1, (Command.Plain) step(line.substring(4), isSingle));
            case "DEL" -> new Command.Delete(key);
            case "SET" -> new Command.Put(key, key);
            case "RENAME" -> new Command.Rename(key, Bytes.utf8(words[2]), true);
            case "PEXPIRE" ->
                new Command.Expire(key, new Expiry.In(Long.parseLong(words[2])), When.ALWAYS);
            case "PERSIST" -> new Command.Expire(key, Expiry.NEVER, When.ALWAYS);
            case "FLUSHALL" -> new Command.Clear();
            case "CONFIRM" -> PopRelease.CONFIRM_POPS.of(pops);
            default -> {
                var call = RedisCommands.call(words);
                if (!call.signature().writes()) yield new Read.DefinedQuery(call, 0, 0);
                var role = RedisCommands.ALL.roleOf(call);
                boolean keeps = isSingle
                        && (role.isPop() || JobLibraries.isPopByMove(role, call.arguments()));
                yield new Command.DefinedCall(keeps ? KeepingPop.of(call, nextPop()) : call);
            }
        };
    }

    /// Semicolons separate the writes. One that begins with `EVAL` is [a script][#run].
    void play(String lines) {
        for (var line : lines.split("; ", -1)) {
            switch (line) {
                case "LATER" -> millis += 1_000;
                case "LEASE" -> write(new LeaseEdit.Grant(7, 600_000, "")).orThrow();
                case "RETURN" -> returnPops();
                default -> write(line.startsWith("EVAL ")
                        ? new Command.Program(Bytes.utf8(line.substring(5)))
                        : (Command) step(line, true)).orThrow();
            }
        }
    }

    /// An export has the pops back in their queues already, so their return must not change it.
    private void returnPops() {
        // Like the return, this advances the clock of the tables.
        write(PopRelease.CONFIRM_POPS.of(List.of(new PopId(NODE, -1)))).orThrow();
        var exported = ExportedQueues.of(leader.tables, KeySelection.ALL);
        write(PopRelease.RETURN_POPS.of(pops)).orThrow();
        assertEquals(exported, ExportedQueues.of(leader.tables, KeySelection.ALL));
    }

    /// Returns the strings and numbers in the reply to a read.
    String read(int database, String line) {
        var outcome = leader.machine
                .read(new Read.InDatabase(database, (Read.Plain) step(line, true)));
        return ((Result.Output) outcome.orThrow().result()).bytes().toUtf8().lines()
                .filter(each -> !each.startsWith("*") && !each.startsWith("$"))
                .collect(Collectors.joining(" "));
    }

    KeptTotals kept() {
        return leader.machine.catalog().kept();
    }
}
