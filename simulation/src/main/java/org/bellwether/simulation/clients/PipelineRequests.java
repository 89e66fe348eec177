package org.bellwether.simulation.clients;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Draft;
import org.bellwether.api.Expiry;
import org.bellwether.api.ProgramRunner;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.api.StoreRequest;
import org.bellwether.redis.RedisCommands;
import org.bellwether.simulation.world.Chance;
import org.jspecify.annotations.Nullable;

/// Makes the requests of one [PipelinedConnection], each with the check of its result.
public final class PipelineRequests {
    private static final Bytes SCRIPT_MARK = Bytes.utf8("get and append;");
    /// A receipt leaves out only values of at least this size.
    private static final int NUMBER_BYTES = 16;
    private static final Pattern NUMBER = Pattern.compile("<(\\d+)>");
    /// Some leaders need pieces for such an element.
    private static final int LARGE_BYTES = 400;
    private static final Expiry TIME_TO_LIVE = new Expiry.In(500);
    private static final List<OwnKey> PERSISTENT_KEYS = List.of(OwnKey.FIRST, OwnKey.SECOND,
            OwnKey.LIST, OwnKey.OTHER_DATABASE);

    private final String prefix;
    private final Chance chance;
    private final PipelineHistory history;
    private int nextNumber;

    /// The keys of a connection.
    enum OwnKey {
        FIRST, SECOND, LIST,
        /// It has the name of [#FIRST], in database 1.
        OTHER_DATABASE,
        /// It may lose its value at any time, because clocks jump.
        EXPIRING
    }

    /// @param check takes the result, if the request was applied
    record Request(StoreRequest step, @Nullable OwnKey appendsTo, Consumer<Result> check) {}

    PipelineRequests(String prefix, Chance chance, PipelineHistory history) {
        this.prefix = prefix;
        this.chance = chance;
        this.history = history;
    }

    /// Returns the next one or two requests.
    List<Request> next() {
        var key = OwnKey.values()[chance.below(OwnKey.values().length)];
        var requests = switch (chance.below(12)) {
            case 0, 1, 2 -> List.of(read(key));
            case 3 -> List.of(new Request(readOfPair(), null,
                    result -> pairIn(result).forEach(history::checkRead)));
            case 4 -> List.of(read(OwnKey.EXPIRING), expire(OwnKey.EXPIRING, false));
            case 5 -> List.of(expire(key == OwnKey.LIST ? OwnKey.EXPIRING : key, true));
            case 6 -> List.of(transaction(List.of(read(OwnKey.FIRST), read(key), append(key))));
            case 7 -> List.of(script(chance.percent(50) ? OwnKey.FIRST : OwnKey.SECOND));
            default -> List.of(append(key));
        };
        nextNumber += requests.size();
        return requests;
    }

    /// Returns the next request of a pipeline that needs no sequences.
    List<Request> nextWrite() {
        var write = append(PERSISTENT_KEYS.get(chance.below(PERSISTENT_KEYS.size())));
        nextNumber++;
        return List.of(write);
    }

    /// Returns a transaction that reads all keys that never expire.
    Command readOfPersistentKeys() {
        return new Command.Transaction(List.of(),
                PERSISTENT_KEYS.stream().map(key -> (Step) read(key).step).toList());
    }

    /// Returns the values in the result of [#readOfPersistentKeys].
    static Map<OwnKey, List<Integer>> persistentValuesIn(Result result) {
        var outcomes = ((Result.Steps) result).outcomes().iterator();
        var values = new EnumMap<OwnKey, List<Integer>>(OwnKey.class);
        for (var key : PERSISTENT_KEYS)
            values.put(key, numbersIn(outcomes.next().orThrow().result()));
        return values;
    }

    /// Returns the last requests, which read every key.
    List<Request> finalReads() {
        return Stream.of(OwnKey.values()).map(this::read).toList();
    }

    List<Command.Plain> deletions() {
        return Stream.of(OwnKey.values()).map(key -> on(key, new Command.Delete(name(key))))
                .toList();
    }

    Read readOfPair() {
        return new Read.GetMany(List.of(name(OwnKey.FIRST), name(OwnKey.SECOND)));
    }

    /// Returns the values in the result of [#readOfPair].
    static Map<OwnKey, List<Integer>> pairIn(Result result) {
        var both = ((Result.Batch) result).results();
        var values = new EnumMap<OwnKey, List<Integer>>(OwnKey.class);
        values.put(OwnKey.FIRST, numbersIn(both.getFirst()));
        values.put(OwnKey.SECOND, numbersIn(both.getLast()));
        return values;
    }

    private Request read(OwnKey key) {
        var get = new Read.Get(name(key));
        var read = switch (key) {
            case FIRST, SECOND, EXPIRING -> get;
            case OTHER_DATABASE -> new Read.InDatabase(1, get);
            case LIST -> new Read.DefinedQuery(
                    RedisCommands.call("LRANGE", name(key).toUtf8(), "0", "-1"), 0, 0);
        };
        return new Request(read, null, result -> history.checkRead(key, numbersIn(result)));
    }

    private Request append(OwnKey key) {
        if (key == OwnKey.LIST) {
            var push = RedisCommands.call("RPUSH", name(key).toUtf8(),
                    number(chance.percent(20) ? LARGE_BYTES : NUMBER_BYTES));
            return new Request(new Command.DefinedCall(push), key, result -> history
                    .checkLength(key,
                            Long.parseLong(valueIn(result).toUtf8().substring(1).strip())));
        }
        return new Request(on(key, appendCommand(name(key), number(NUMBER_BYTES))), key,
                result -> history.checkLength(key,
                        ((Result.Amount) result).value() / NUMBER_BYTES));
    }

    /// Returns `GETEX` if it gives the value back, or else `EXPIRE`.
    private Request expire(OwnKey key, boolean givesBack) {
        var expiry = key == OwnKey.EXPIRING ? TIME_TO_LIVE : Expiry.NEVER;
        var command = new Command.Expire(name(key), expiry, Command.Expire.When.ALWAYS, givesBack);
        return new Request(on(key, command), null, result -> {
            if (givesBack) history.checkRead(key, numbersIn(result));
        });
    }

    /// @param parts only the last one may write
    private static Request transaction(List<Request> parts) {
        var steps = parts.stream().map(part -> (Step) part.step).toList();
        return new Request(new Command.Transaction(List.of(), steps), parts.getLast().appendsTo,
                result -> {
                    var outcomes = ((Result.Steps) result).outcomes();
                    for (int i = 0; i < parts.size(); i++)
                        parts.get(i).check.accept(outcomes.get(i).orThrow().result());
                });
    }

    private Request script(OwnKey key) {
        var code = SCRIPT_MARK.toUtf8() + name(key).toUtf8() + ";" + number(NUMBER_BYTES);
        return new Request(new Command.Program(Bytes.utf8(code)), key,
                result -> history.checkRead(key, numbersIn(result)));
    }

    /// Returns a runner that passes all other scripts on.
    public static ProgramRunner runnerBefore(ProgramRunner other) {
        return (code, draft) -> code.startsWith(SCRIPT_MARK)
                ? runScript(code, draft)
                : other.run(code, draft);
    }

    private static Bytes runScript(Bytes code, Draft draft) {
        var words = code.toUtf8().split(";", -1);
        var name = Bytes.utf8(words[1]);
        var before = valueIn(draft.perform(new Read.Get(name)).orThrow().result());
        draft.perform(appendCommand(name, words[2])).orThrow();
        return before;
    }

    private static Command.Plain appendCommand(Bytes name, String text) {
        return new Command.Edit(name, new Amendment.Append(Bytes.utf8(text)));
    }

    private static Command.Plain on(OwnKey key, Command.Plain command) {
        return key == OwnKey.OTHER_DATABASE ? new Command.InDatabase(1, command) : command;
    }

    private Bytes name(OwnKey key) {
        return Bytes.utf8(prefix + " " + (key == OwnKey.OTHER_DATABASE ? OwnKey.FIRST : key));
    }

    /// Returns the number of the next request, padded to this size.
    private String number(int bytes) {
        var text = "<" + nextNumber + ">";
        return text + ".".repeat(bytes - text.length());
    }

    private static List<Integer> numbersIn(Result result) {
        return NUMBER.matcher(valueIn(result).toUtf8()).results()
                .map(match -> Integer.valueOf(match.group(1))).toList();
    }

    private static Bytes valueIn(Result result) {
        return switch (result) {
            case Result.Found(var row) -> row.value();
            case Result.Before(var row) -> row == null ? Bytes.EMPTY : row.value();
            case Result.Output(var reply) -> reply;
            case Result.Absent _ -> Bytes.EMPTY;
            default -> throw new IllegalArgumentException("a result without a value: " + result);
        };
    }
}
