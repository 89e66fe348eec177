package org.bellwether.server.rules;

import static org.bellwether.server.rules.ScriptWords.bytes;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Expiry;
import org.bellwether.api.Read;
import org.bellwether.api.Revision;
import org.bellwether.api.Step;
import org.bellwether.api.Upload;
import org.bellwether.api.Watch;

/// Makes commands from the words of a script; see `src/test/rules/README.md`. Wrong words cause an
/// [IllegalArgumentException].
///
/// @param nowMillis the time and the seed of reads
record CommandParser(int database, boolean isResp3, long nowMillis) {
    /// Returns the commands of one entry.
    List<Command> commands(List<String> words) {
        return parts(words, "&&").stream().map(this::command).toList();
    }

    private Command command(List<String> words) {
        return switch (words.getFirst()) {
            case "multi" -> transaction(parts(rest(words, 1), ";"));
            case "piece" -> new Upload.Piece(uploadId(words), Integer.parseInt(words.get(2)),
                    bytes(words.get(3)));
            case "finish" -> new Upload.Finish(uploadId(words), Integer.parseInt(words.get(2)),
                    Integer.parseInt(words.get(3)), (Command.Put) plain(rest(words, 4)));
            default -> {
                var step = step(words);
                // A read is in the log only as a part of a transaction.
                yield step instanceof Command command
                        ? command
                        : new Command.Transaction(List.of(), List.of(step));
            }
        };
    }

    private static UUID uploadId(List<String> words) {
        return new UUID(1, Long.parseLong(words.get(1)));
    }

    private Command transaction(List<List<String>> parts) {
        var watches = new ArrayList<Watch>();
        var steps = new ArrayList<Step>();
        for (var part : parts) {
            if (part.getFirst().equals("watch"))
                watches.add(watch(part));
            else
                steps.add(step(part));
        }
        return new Command.Transaction(watches, steps);
    }

    private static Watch watch(List<String> words) {
        return new Watch(bytes(words.get(1)), new Revision(Long.parseLong(words.get(2))));
    }

    private Step step(List<String> words) {
        if (words.getFirst().equals("db")) {
            return new CommandParser(Integer.parseInt(words.get(1)), isResp3, nowMillis)
                    .step(rest(words, 2));
        }
        if (words.getFirst().equals("resp3"))
            return new CommandParser(database, true, nowMillis).step(rest(words, 1));
        var step = plain(words);
        if (database == 0) return step;
        return switch (step) {
            case Command.Plain command -> new Command.InDatabase(database, command);
            case Read.Plain read -> new Read.InDatabase(database, read);
        };
    }

    private Step plain(List<String> words) {
        var name = words.getFirst();
        if (name.equals("batch")) {
            return new Command.Batch(parts(rest(words, 1), ",").stream()
                    .map(part -> (Command.Single) plain(part)).toList());
        }
        var all = rest(words, 1).stream().map(ScriptWords::bytes).toList();
        boolean givesBack = words.contains("get");
        return switch (name) {
            case "put" -> new Command.Put(all.get(0), all.get(1), condition(words), expiry(words),
                    givesBack);
            case "delete" -> new Command.Delete(all.get(0), condition(words), givesBack);
            case "add", "add-decimal", "append", "overwrite" ->
                new Command.Edit(all.get(0), amendment(name, all), condition(words));
            case "expire" -> new Command.Expire(all.get(0), expiry(words),
                    Command.Expire.When.valueOf(
                            option(words, "when=", "always").toUpperCase(Locale.ROOT)),
                    givesBack);
            case "rename" -> new Command.Rename(all.get(0), all.get(1), words.contains("replace"));
            case "copy" -> new Command.Copy(all.get(0), all.get(1), words.contains("replace"));
            case "clear" -> new Command.Clear();
            case "get" -> new Read.Get(all.get(0));
            case "get-many" -> new Read.GetMany(all);
            case "count" -> new Read.Count(all);
            case "size" -> new Read.Size();
            case "describe" -> new Read.Describe(all.get(0));
            case "unchanged" -> new Read.Unchanged(watch(words));
            default -> ProgramParts.call(name, all, isResp3, nowMillis);
        };
    }

    private static Amendment amendment(String name, List<Bytes> all) {
        var operand = all.get(1);
        return switch (name) {
            case "add" -> new Amendment.Add(Long.parseLong(operand.toUtf8()));
            case "add-decimal" -> new Amendment.AddDecimal(operand);
            case "append" -> new Amendment.Append(operand);
            default -> new Amendment.Overwrite(Integer.parseInt(operand.toUtf8()), all.get(2));
        };
    }

    private static Condition condition(List<String> words) {
        var parts = option(words, "if=", "always").split(":", 2);
        return switch (parts[0]) {
            case "always" -> Condition.ALWAYS;
            case "absent" -> Condition.ABSENT;
            case "exists" -> Condition.EXISTS;
            case "at" -> new Condition.At(new Revision(Long.parseLong(parts[1])));
            case "is" -> new Condition.ValueIs(bytes(parts[1]));
            case "not" -> new Condition.ValueIsNot(bytes(parts[1]));
            default -> throw new IllegalArgumentException("no condition is named " + parts[0]);
        };
    }

    private static Expiry expiry(List<String> words) {
        var parts = option(words, "expires=", "never").split(":", 2);
        return switch (parts[0]) {
            case "never" -> Expiry.NEVER;
            case "keep" -> Expiry.KEEP;
            case "at" -> new Expiry.At(Long.parseLong(parts[1]));
            case "in" -> new Expiry.In(Long.parseLong(parts[1]));
            default -> throw new IllegalArgumentException("no expiry is named " + parts[0]);
        };
    }

    private static String option(List<String> words, String prefix, String otherwise) {
        return words.stream().filter(word -> word.startsWith(prefix)).findFirst()
                .map(word -> word.substring(prefix.length())).orElse(otherwise);
    }

    private static List<String> rest(List<String> words, int from) {
        return words.subList(from, words.size());
    }

    /// A separator may also follow the last part.
    private static List<List<String>> parts(List<String> words, String separator) {
        var parts = new ArrayList<List<String>>();
        int from = 0;
        for (int at = 0; at <= words.size(); at++) {
            if (at < words.size() && !words.get(at).equals(separator)) continue;
            if (at > from) parts.add(words.subList(from, at));
            from = at + 1;
        }
        return parts;
    }
}
