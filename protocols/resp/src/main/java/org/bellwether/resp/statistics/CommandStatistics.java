package org.bellwether.resp.statistics;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Counts the calls of each command, and the error replies of each kind.
public final class CommandStatistics {
    /// Scripts can make up any number of codes. Further ones count as `ERR`.
    private static final int CODES_MAX = 128;
    private static final Pattern CODE = Pattern.compile("[A-Za-z0-9_-]{1,32}");
    /// The errors of requests that have not run.
    private static final Set<String> REJECTIONS = Set.of("NOAUTH", "NOPERM", "OOM", "MOVED",
            "LOADING");

    private final Map<String, CommandCounters> commands = new HashMap<>();
    private final SortedMap<String, Long> errors = new TreeMap<>();
    private String lastCode = "";

    /// @param reply an error reply, or its beginning
    public void onError(String reply) {
        int space = reply.indexOf(' ');
        var code = space < 0 ? reply : reply.substring(0, space);
        boolean isCounted = errors.containsKey(code)
                || errors.size() < CODES_MAX && CODE.matcher(code).matches();
        lastCode = isCounted ? code : "ERR";
        errors.merge(lastCode, 1L, Long::sum);
    }

    /// Returns the first word of the last error.
    public String lastCode() {
        return lastCode;
    }

    /// @param hasFailed whether the reply is the last error
    public void onAnswered(String command, CommandTime time, boolean hasFailed) {
        if (hasFailed && REJECTIONS.contains(lastCode))
            onRejected(command);
        else
            figuresOf(command).addCall(time, hasFailed);
    }

    public void onRejected(String command) {
        figuresOf(command).addRejected();
    }

    private CommandCounters figuresOf(String command) {
        return commands.computeIfAbsent(command, _ -> new CommandCounters());
    }

    /// Returns the commands that were requested, by name.
    public SortedMap<String, CommandCounters> commands() {
        return new TreeMap<>(commands);
    }

    /// Returns the number of errors by their first word.
    public SortedMap<String, Long> errors() {
        return Collections.unmodifiableSortedMap(errors);
    }

    public void reset() {
        commands.clear();
        errors.clear();
    }
}
