package org.bellwether.tests.heap;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.bellwether.api.Limits;
import org.bellwether.redis.command.CommandFlag;
import org.bellwether.resp.session.ServedCommand;
import org.bellwether.tests.heap.Shape.Way;

/// Makes large and odd requests for the commands of the command table, on the keys of [StoredData].
final class RequestGenerator {
    /// The keys `target:0` and so on take the results of writes.
    static final int TARGETS = 500;
    static final String DEEP_REPLY = "local t = {} for i = 1, 1e5 do t = {t, t} end return t";

    /// Like the blocking commands, these get no odd words, which could make them wait for ever.
    private static final Set<String> WAITS = Set.of("wait", "waitaof");
    private static final List<String> TYPES = List.of("hash", "list", "set", "zset", "stream",
            "string");
    /// Those of the smallest heap.
    static final Limits LIMITS = Limits.DEFAULT.forHeapOf(0);
    /// For the commands of one connection; more than the limit for one request.
    private static final int BYTES_MAX = 20 << 20;
    private static final String LONGEST_VALUE = "v".repeat(LIMITS.valueBytesMax());
    /// One connection in so many sends the longest value, and one as many keys as a write takes.
    private static final int LARGEST_RARITY = 16;
    private static final List<Integer> REPETITIONS = List.of(1, 2, 2, 12, 12, 300, 5_000, 16_000);
    private static final List<String> LARGE_VALUES = List.of("v".repeat(9_000),
            "v".repeat(100_000), "\u00ff".repeat(1 << 20));
    private static final List<String> ODD_WORDS = List.of("", "\0", "-0", "nan", "1e4000", "\r\n",
            "-9223372036854775808", "18446744073709551616", "9".repeat(70_000), "*".repeat(70_000),
            "k".repeat(8 << 10), "\u00ff".repeat(1 << 20), "v".repeat((1 << 20) + 1),
            "v".repeat(3 << 20), "string:long");
    private static final List<String> SCRIPTS = List.of(
            "return string.rep('x', tonumber(ARGV[1]))",
            "local t = {} for i = 1, 1e9 do t[i] = {i} end",
            "local s = 'x' while true do s = s .. s end",
            "local function f() return 1 + f() end return f()",
            DEEP_REPLY,
            "local t = {} for i = 1, 40 do t = {t, t} end return cjson.encode(t)",
            "local t = {} for i, key in ipairs(KEYS) do t[i] = redis.pcall('dump', key) end return t",
            "return {" + "1,".repeat(100_000) + "}", "return " + "(".repeat(100_000));
    /// Calls the commands in its arguments, each behind its number of words, and returns all replies.
    private static final String CALL_EACH = """
            local replies, at = {}, 1
            while ARGV[at] do
                replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, at + ARGV[at]))
                at = at + ARGV[at] + 1
            end
            return replies""";

    private final Random random;
    private final List<Integer> times;

    // Of the current connection.
    private Shape shape = new Shape(Way.ALONE, 1, 1);
    /// Whether requests may have odd words and values above the limit, for which a node refuses a whole transaction.
    private boolean isOdd;
    /// Whether the next value is the longest.
    private boolean sendsLongest;

    /// @param times         the choices for [Shape#times]
    RequestGenerator(Random random, List<Integer> times) {
        this.random = random;
        this.times = times;
    }

    /// Returns the requests of one connection.
    List<List<String>> conversation(ServedCommand command, Way way) {
        int count = way == Way.ALONE ? 1 : pick(times);
        int repetitions = Math.min(pick(REPETITIONS), REPETITIONS.getLast() / count / count + 1);
        int size = random.nextInt(LARGEST_RARITY);
        if (size == 0) repetitions = LIMITS.batchCommandsMax() / count;
        sendsLongest = size == 1;
        shape = new Shape(way, count, repetitions);
        isOdd = random.nextInt(4) == 0;
        var requests = new ArrayList<List<String>>();
        if (random.nextInt(4) == 0) requests.add(List.of("HELLO", "3"));
        var commands = commands(command);
        switch (way) {
            case ALONE, PIPELINE -> requests.addAll(commands);
            case TRANSACTION -> requests.addAll(transaction(commands));
            case SCRIPT -> requests.add(script(commands));
            case PIPELINE_OF_TRANSACTIONS ->
                commands.forEach(each -> requests.addAll(transaction(List.of(each))));
            case PIPELINE_OF_SCRIPTS ->
                commands.forEach(each -> requests.add(script(List.of(each))));
        }
        return requests;
    }

    private List<List<String>> commands(ServedCommand command) {
        boolean isOneWrite = shape.way() == Way.TRANSACTION || shape.way() == Way.SCRIPT;
        long bytesLeft = !isOneWrite || isOdd
                ? BYTES_MAX
                : LIMITS.requestBytesMax();
        var commands = new ArrayList<List<String>>();
        while (commands.size() < shape.times()) {
            var request = request(command);
            bytesLeft -= bytesOf(request);
            if (bytesLeft < 0 && !commands.isEmpty()) break;
            commands.add(request);
        }
        return commands;
    }

    static List<List<String>> transaction(List<List<String>> commands) {
        var requests = new ArrayList<>(commands);
        requests.addFirst(List.of("MULTI"));
        requests.add(List.of("EXEC"));
        return requests;
    }

    static List<String> script(List<List<String>> commands) {
        var words = new ArrayList<>(List.of("EVAL", CALL_EACH, "0"));
        for (var command : commands) {
            words.add("" + command.size());
            words.addAll(command);
        }
        return words;
    }

    private static long bytesOf(List<String> words) {
        return words.stream().mapToLong(word -> word.length() + 8).sum();
    }

    private List<String> request(ServedCommand command) {
        var words = new ArrayList<>(List.of(command.name().split("\\|", -1)));
        int names = words.size();
        var forms = RequestForms.of(command.name());
        if (forms.isEmpty()) {
            int count = command.spec().arity() > 0
                    ? command.spec().arity()
                    : shape.repetitions() - command.spec().arity() - 1;
            for (long bytes = 0; words.size() < count && bytes < BYTES_MAX;) {
                words.add(random.nextInt(count + 1) < 2 ? pick(ODD_WORDS) : word("<index>", false));
                bytes += words.getLast().length();
            }
            return words;
        }
        expand(pick(forms), false, words);
        boolean mayWait = command.is(CommandFlag.BLOCKING) || WAITS.contains(command.name());
        if (isOdd && !mayWait && random.nextInt(shape.times()) < 2)
            words.set(random.nextInt(names, words.size()), pick(ODD_WORDS));
        return words;
    }

    /// @param isMany whether the form is repeated so often that long values would only make the request too long
    private void expand(List<String> form, boolean isMany, List<String> words) {
        for (int i = 0; i < form.size(); i++) {
            var token = form.get(i);
            if (token.equals("[") || token.equals("{")) {
                boolean isOptional = token.equals("[");
                int end = i + form.subList(i, form.size()).indexOf(isOptional ? "]" : "}");
                int count = isOptional ? random.nextInt(2) : shape.repetitions();
                for (int n = 0; n < count; n++)
                    expand(form.subList(i + 1, end), count > 2 && !isOdd || count > 12, words);
                i = end;
            } else {
                words.add(token.equals("#")
                        ? "" + shape.repetitions()
                        : word(pick(List.of(token.split("/", -1))), isMany));
            }
        }
    }

    private String word(String token, boolean isMany) {
        if (sendsLongest && (token.equals("<value>") || token.equals("<pattern>"))) {
            sendsLongest = false;
            return token.equals("<value>")
                    ? LONGEST_VALUE
                    : "*v".repeat(LONGEST_VALUE.length() / 2);
        }
        return switch (token) {
            case "<hash>", "<list>", "<set>", "<zset>", "<stream>" ->
                token.substring(1, token.length() - 1)
                        + (random.nextBoolean() ? ":wide" : ":long");
            case "<string>" -> pick(List.of("string:wide", "string:long", numbered("page:")));
            case "<sketch>" -> numbered("sketch:");
            case "<any>" -> word("<" + pick(TYPES) + ">", isMany);
            case "<target>" -> "target:" + random.nextInt(TARGETS);
            case "<value>" -> isMany || random.nextInt(3) > 0
                    ? "" + random.nextInt(pick(List.of(50, 100_000)))
                    : pick(LARGE_VALUES);
            case "<count>" -> "" + pick(List.of(1L, 30L, 20_000L, 3_000_000L, 1L << 31, 1L << 62));
            case "<index>" -> pick(List.of("", "-")) + word("<count>", isMany);
            case "<offset>" -> "" + pick(List.of(0, 1_000_000, 8_000_000, 33_000_000, 268_435_000));
            case "<score>" -> pick(List.of("0", "1.5", "-1e308", "inf", "3e15", "1e-320"));
            case "<id>" -> random.nextInt(1, pick(List.of(50, 10_000))) + "-0";
            case "<pattern>" -> pick(List.of("*", "*1*", "*w".repeat(500) + "x", "[^a]?*"));
            case "<script>" -> pick(SCRIPTS);
            default -> {
                if (token.startsWith("<")) throw new IllegalArgumentException("no such " + token);
                yield token;
            }
        };
    }

    private String numbered(String prefix) {
        return prefix + random.nextInt(StoredData.NUMBERED_KEYS);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
