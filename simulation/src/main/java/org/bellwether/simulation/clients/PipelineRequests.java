package org.bellwether.simulation.clients;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Step;
import org.bellwether.redis.RedisCommands;
import org.bellwether.redis.command.CommandPlan;
import org.bellwether.simulation.world.Chance;
import org.jspecify.annotations.Nullable;

/// Makes the requests of one [PipeliningClient], each with the check of its reply.
final class PipelineRequests {

    private static final String GET_AND_APPEND = "local\tbefore=redis.call('GET',KEYS[1]);"
            + "redis.call('APPEND',KEYS[1],ARGV[1]);return(before)";
    /// A receipt leaves out only values of at least this size.
    private static final int NUMBER_BYTES = 16;
    private static final Pattern NUMBER = Pattern.compile("<(\\d+)>");
    /// Some leaders need pieces for such an element.
    private static final int LARGE_BYTES = 400;
    private static final List<OwnKey> PERSISTENT_KEYS = List.of(OwnKey.FIRST, OwnKey.SECOND,
            OwnKey.LIST, OwnKey.OTHER_DATABASE);

    private final String prefix;
    private final Chance chance;
    private final PipelineHistory history;
    private int nextNumber;

    /// The keys of a client.
    enum OwnKey {
        FIRST, SECOND, LIST,
        /// It has the name of [#FIRST], in database 1.
        OTHER_DATABASE,
        /// It may lose its value at any time, because clocks jump.
        EXPIRING
    }

    /// @param commands the reply to the last one decides
    /// @param check    takes that reply, unless it is an error
    record Request(int database, List<String> commands, boolean writes, @Nullable OwnKey appendsTo,
            Consumer<WireReply> check) {}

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
            case 3 -> List.of(readPair());
            case 4 -> List.of(read(OwnKey.EXPIRING), expire());
            case 5 -> List.of(getAndExpire(key == OwnKey.LIST ? OwnKey.EXPIRING : key));
            case 6 -> List.of(transaction(key));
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

    /// Returns the last requests, which read every key.
    List<Request> finalReads() {
        return Stream.of(OwnKey.values()).map(this::read).toList();
    }

    private Request read(OwnKey key) {
        var command = key == OwnKey.LIST ? "LRANGE # 0 -1" : "GET #";
        return new Request(database(key), List.of(command.replace("#", name(key))), false, null,
                checkOfValue(key));
    }

    private Request readPair() {
        return new Request(0, List.of("MGET " + name(OwnKey.FIRST) + " " + name(OwnKey.SECOND)),
                false, null, reply -> {
                    checkOfValue(OwnKey.FIRST).accept(reply.items().getFirst());
                    checkOfValue(OwnKey.SECOND).accept(reply.items().getLast());
                });
    }

    private Request append(OwnKey key) {
        boolean isList = key == OwnKey.LIST;
        var command = (isList ? "RPUSH # " : "APPEND # ")
                + number(isList && chance.percent(20) ? LARGE_BYTES : NUMBER_BYTES);
        return write(key, command, true, reply -> history.checkLength(key,
                Long.parseLong(reply.text()) / (isList ? 1 : NUMBER_BYTES)));
    }

    private Request expire() {
        return write(OwnKey.EXPIRING, "PEXPIRE # 500", false, _ -> {
        });
    }

    private Request getAndExpire(OwnKey key) {
        return write(key, key == OwnKey.EXPIRING ? "GETEX # PX 500" : "GETEX # PERSIST", false,
                checkOfValue(key));
    }

    private Request script(OwnKey key) {
        return write(key, "EVAL " + GET_AND_APPEND + " 1 # " + number(NUMBER_BYTES), true,
                checkOfValue(key));
    }

    private Request transaction(OwnKey key) {
        var parts = List.of(read(database(key) == 0 ? OwnKey.FIRST : key), read(key), append(key));
        var commands = new ArrayList<>(List.of("MULTI"));
        parts.forEach(part -> commands.addAll(part.commands));
        commands.add("EXEC");
        return new Request(database(key), commands, true, key, reply -> {
            for (int i = 0; i < parts.size(); i++)
                parts.get(i).check.accept(reply.items().get(i));
        });
    }

    /// @param command has `#` in place of the key
    private Request write(OwnKey key, String command, boolean appends, Consumer<WireReply> check) {
        return new Request(database(key), List.of(command.replace("#", name(key))), true,
                appends ? key : null, check);
    }

    private Consumer<WireReply> checkOfValue(OwnKey key) {
        return reply -> history.checkRead(key, numbersIn(reply.toString()));
    }

    // The checks and the cleanup use the store directly.

    /// Returns a transaction that reads all keys that never expire.
    Command readOfPersistentKeys() {
        return new Command.Transaction(List.of(), PERSISTENT_KEYS.stream()
                .map(key -> CommandPlan.inDatabase(database(key), key == OwnKey.LIST
                        ? new Read.DefinedQuery(RedisCommands.call("LRANGE", name(key), "0", "-1"),
                                0, 0)
                        : new Read.Get(Bytes.utf8(name(key)))))
                .map(Step.class::cast).toList());
    }

    /// Returns the values in the result of [#readOfPersistentKeys].
    static Map<OwnKey, List<Integer>> persistentValuesIn(Result result) {
        return valuesIn(((Result.Steps) result).outcomes().stream()
                .map(outcome -> outcome.orThrow().result()).toList());
    }

    Read readOfPair() {
        return new Read.GetMany(
                List.of(Bytes.utf8(name(OwnKey.FIRST)), Bytes.utf8(name(OwnKey.SECOND))));
    }

    /// Returns the values in the result of [#readOfPair].
    static Map<OwnKey, List<Integer>> pairIn(Result result) {
        return valuesIn(((Result.Batch) result).results());
    }

    List<Command> deletions() {
        return Stream.of(OwnKey.values()).<Command>map(key -> {
            var deletion = new Command.Delete(Bytes.utf8(name(key)));
            return database(key) == 0 ? deletion : new Command.InDatabase(database(key), deletion);
        }).toList();
    }

    /// @param results of the first keys that never expire
    private static Map<OwnKey, List<Integer>> valuesIn(List<Result> results) {
        var values = new EnumMap<OwnKey, List<Integer>>(OwnKey.class);
        for (var result : results) {
            values.put(PERSISTENT_KEYS.get(values.size()), numbersIn(switch (result) {
                case Result.Found(var row) -> row.value().toUtf8();
                case Result.Output(var reply) -> reply.toUtf8();
                case Result.Absent _ -> "";
                default -> throw new IllegalArgumentException("no value: " + result);
            }));
        }
        return values;
    }

    private static int database(OwnKey key) {
        return key == OwnKey.OTHER_DATABASE ? 1 : 0;
    }

    private String name(OwnKey key) {
        return prefix + ":" + (key == OwnKey.OTHER_DATABASE ? OwnKey.FIRST : key);
    }

    /// Returns the number of the next request, padded to this size.
    private String number(int bytes) {
        var text = "<" + nextNumber + ">";
        return text + ".".repeat(bytes - text.length());
    }

    private static List<Integer> numbersIn(String value) {
        return NUMBER.matcher(value).results().map(match -> Integer.valueOf(match.group(1)))
                .toList();
    }
}
