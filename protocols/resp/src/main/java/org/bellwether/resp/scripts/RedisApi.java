package org.bellwether.resp.scripts;

import java.util.Objects;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.bellwether.lua.value.Deviation;
import org.bellwether.lua.value.LuaArguments;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaNumbers;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;
import org.bellwether.redis.collection.Doubles;
import org.bellwether.redis.toolkit.Arguments;
import org.bellwether.redis.toolkit.CommandError;
import org.bellwether.resp.config.RespConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The table `redis` of scripts and functions, which Valkey also calls `server`.
final class RedisApi {
    private static final long STARTED_NANOS = System.nanoTime();
    /// The Valkey whose commands on keys a script can rely on.
    private static final String VALKEY_VERSION = "9.0.0";
    private static final int LOG_WARNING = 3;
    private static final int LOG_NOTICE = 2;
    private static final int LOGGED_CHARS_MAX = 1_000;
    private static final int REPL_ALL = 3;
    /// For the text of a number.
    static final int NUMBER_STEPS = 5;
    /// A command may hash or parse each byte of an argument.
    private static final int ARGUMENT_BYTES_PER_STEP = 16;
    private static final int SHA_STEPS = 40;
    private static final int UNCOUNTED_BYTES_MAX = 16 * 1024 * 1024;
    private static final String WRONG_ARGUMENTS = "ERR wrong number or type of arguments";

    private final LuaState state;
    private final ScriptReplyBuffer replies = new ScriptReplyBuffer();
    private final RateLimitedLogger log = new RateLimitedLogger(
            LoggerFactory.getLogger(RedisApi.class));
    /// Null between scripts.
    private @Nullable ScriptRun run;
    /// The steps of the Lua state that `run` has counted.
    private long countedSteps;
    /// What the script held when [#reportMemory] last counted it.
    private long countedBytes;

    RedisApi(LuaState state) {
        this.state = state;
        state.setProgressListener(this::countSteps);
    }

    /// Called after the state has begun a run.
    void begin(ScriptRun current) {
        run = current;
        countedSteps = 0;
        countedBytes = 0;
        replies.setResp3(false);
    }

    /// Passes the script's steps since the last call to its [ScriptRun].
    void countSteps() {
        long more = state.stepsUsed() - countedSteps;
        if (run == null || more <= 0) return;
        countedSteps += more;
        run.memory().setScriptBytes(state.memoryBytesUsed());
        run.addSteps(more);
    }

    /// Tells the [ScriptRun] what the script holds. Dropped values are taken out once they may be
    /// many.
    void reportMemory() {
        if (state.memoryBytesUsed() > 2 * countedBytes + UNCOUNTED_BYTES_MAX) {
            state.countMemory();
            countedBytes = state.memoryBytesUsed();
        }
        Objects.requireNonNull(run).memory().setScriptBytes(state.memoryBytesUsed());
    }

    /// Does not use the draft, which may have ended the run.
    void end() {
        if (run != null) run.memory().onScriptEnded();
        run = null;
        replies.take();
    }

    /// Whether the script has called `redis.setresp(3)`.
    boolean isResp3() {
        return replies.isResp3();
    }

    // The tables.

    /// Returns what the code of a library can use outside of its functions.
    LuaTable newLibraryTable() {
        var table = state.newTable();
        state.define(table, "log", this::log);
        defineNumbers(table, "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING");
        defineVersion(table, "REDIS_VERSION", RespConfig.REDIS_VERSION);
        defineVersion(table, "VALKEY_VERSION", VALKEY_VERSION);
        table.setField("SERVER_NAME", LuaString.of("valkey"));
        return table;
    }

    private static void defineVersion(LuaTable table, String name, String version) {
        int number = 0;
        for (var part : version.split("\\.", -1))
            number = number << 8 | Integer.parseInt(part);
        table.setField(name + "_NUM", (double) number);
        table.setField(name, LuaString.of(version));
    }

    LuaTable newFunctionTable() {
        var table = newLibraryTable();
        state.define(table, "call", arguments -> call(arguments, true));
        state.define(table, "pcall", arguments -> call(arguments, false));
        state.define(table, "setresp", this::setResp);
        state.define(table, "sha1hex", this::sha1Hex);
        state.define(table, "error_reply", this::errorReply);
        state.define(table, "status_reply", this::statusReply);
        state.define(table, "set_repl", this::setRepl);
        defineNumbers(table, "REPL_NONE", "REPL_AOF", "REPL_REPLICA", "REPL_ALL");
        table.setField("REPL_SLAVE", table.get(LuaString.of("REPL_REPLICA")));
        state.define(table, "acl_check_cmd", this::aclCheck);
        return table;
    }

    LuaTable newScriptTable() {
        var table = newFunctionTable();
        // There is no debugger, and the effects of a script are always what is replicated.
        state.define(table, "breakpoint", _ -> false);
        state.define(table, "debug", _ -> LuaValues.NONE);
        state.define(table, "replicate_commands", _ -> true);
        return table;
    }

    /// Returns the table `os`. As in Redis, it has only `clock`.
    LuaTable newOsTable() {
        var table = state.newTable();
        state.define(table, "clock", _ -> (System.nanoTime() - STARTED_NANOS) / 1e9);
        return table;
    }

    /// Numbers the names from 0.
    private static void defineNumbers(LuaTable table, String... names) {
        for (int i = 0; i < names.length; i++)
            table.setField(names[i], (double) i);
    }

    // Commands.

    /// @param raises whether an error reply is raised; otherwise it is returned
    private @Nullable Object call(LuaArguments arguments, boolean raises) {
        Arguments command;
        try {
            command = commandOf(arguments);
        } catch (CommandError invalid) {
            var error = RespToLua.errorTable(state, invalid.reply());
            if (raises) throw state.raise(error);
            return error;
        }
        var current = Objects.requireNonNull(run);
        reportMemory();
        countSteps();
        long before = current.stepsLeft();
        boolean isSupported = current.call(command, replies);
        chargeState(before - current.stepsLeft());
        var reply = replies.take();
        var value = new RespToLua(state, reply).read();
        var error = isSupported ? null : RespToLua.errorIn(value);
        if (error != null) state.setDeviation(new Deviation(Deviation.Kind.UNSUPPORTED, error));
        if (raises && reply[0] == '-') throw state.raise(value);
        return value;
    }

    /// Takes steps that the [ScriptRun] has counted from the script's budget too.
    private void chargeState(long steps) {
        countedSteps += steps;
        state.chargeSteps(steps);
    }

    private Arguments commandOf(LuaArguments arguments) {
        if (arguments.count() == 0) {
            throw new CommandError(
                    "ERR Please specify at least one argument for this redis lib call");
        }
        state.chargeSteps(arguments.count());
        var words = new byte[arguments.count()][];
        long bytes = 0;
        for (int i = 0; i < words.length; i++) {
            var value = arguments.get(i + 1);
            if (value instanceof Double number) value = argumentOf(number);
            if (!(value instanceof LuaString text)) {
                throw new CommandError(
                        "ERR Lua redis lib command arguments must be strings or integers");
            }
            state.chargeSteps(text.length() / ARGUMENT_BYTES_PER_STEP);
            words[i] = text.bytes();
            bytes += text.length();
        }
        Objects.requireNonNull(run).requireCommandFits(bytes);
        return Arguments.of(words);
    }

    /// Unlike in a reply, zero has no sign here, and NaN has that of `tostring`.
    private LuaString argumentOf(double number) {
        if (Double.isNaN(number)) return state.formatNumber(number, LuaNumbers.PRECISION);
        state.chargeSteps(NUMBER_STEPS);
        return state.newString(Doubles.format(number == 0 ? 0 : number));
    }

    private Object aclCheck(LuaArguments arguments) {
        var current = Objects.requireNonNull(run);
        try {
            long before = current.stepsLeft();
            var isAllowed = current.isAllowed(commandOf(arguments));
            chargeState(before - current.stepsLeft());
            if (isAllowed != null) return isAllowed;
        } catch (CommandError invalid) {
            throw state.raise(RespToLua.errorTable(state, invalid.reply()));
        }
        throw error("Invalid command passed to redis.acl_check_cmd()");
    }

    // Other functions.

    private Object setResp(LuaArguments arguments) {
        if (arguments.count() != 1) throw error("redis.setresp() requires one argument.");
        int version = integerOrZero(arguments.get(1));
        if (version != 2 && version != 3) throw error("RESP version must be 2 or 3.");
        replies.setResp3(version == 3);
        return LuaValues.NONE;
    }

    /// Has no effect: a write that only the leader had would make the nodes differ.
    private Object setRepl(LuaArguments arguments) {
        if (arguments.count() != 1) throw error("redis.set_repl() requires one argument.");
        if ((integerOrZero(arguments.get(1)) & ~REPL_ALL) != 0) {
            throw error("Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or"
                    + " REPL_NONE.");
        }
        return LuaValues.NONE;
    }

    private Object sha1Hex(LuaArguments arguments) {
        if (arguments.count() != 1) throw error("wrong number of arguments");
        var text = Objects.requireNonNullElse(state.toText(arguments.get(1)), LuaString.EMPTY);
        state.chargeSteps(SHA_STEPS + text.length() / 4);
        return state.newString(Script.sha1(text.bytes()).array(), 0, Script.SHA_DIGITS);
    }

    private Object errorReply(LuaArguments arguments) {
        if (arguments.count() != 1 || !(arguments.get(1) instanceof LuaString))
            return RespToLua.errorTable(state, WRONG_ARGUMENTS);
        var text = arguments.text(1);
        return RespToLua.errorTable(state, text.startsWith("-") ? text.substring(1) : text);
    }

    private Object statusReply(LuaArguments arguments) {
        if (arguments.count() != 1 || !(arguments.get(1) instanceof LuaString text))
            return RespToLua.errorTable(state, WRONG_ARGUMENTS);
        return RespToLua.tableWith(state, RespToLua.OK, text);
    }

    private Object log(LuaArguments arguments) {
        if (arguments.count() < 2) throw error("redis.log() requires two arguments or more.");
        if (state.toNumber(arguments.get(1)) == null)
            throw error("First argument must be a number (log level).");
        int level = integerOrZero(arguments.get(1));
        if (level < 0 || level > LOG_WARNING) throw error("Invalid log level.");
        if (level < LOG_NOTICE) return LuaValues.NONE;
        var line = new StringBuilder();
        for (int i = 2; i <= arguments.count() && line.length() < LOGGED_CHARS_MAX; i++) {
            var text = state.toText(arguments.get(i));
            if (text == null) continue;
            int length = Math.min(text.length(), LOGGED_CHARS_MAX);
            // Otherwise a script could forge lines of the log.
            for (int at = 0; at < length; at++) {
                int character = text.bytes()[at];
                line.append(character < ' ' || character > '~' ? '?' : (char) character);
            }
            line.append(' ');
        }
        state.chargeSteps(arguments.count() + line.length() / 4L);
        log.warn("a script logs: {}", line.toString().strip());
        return LuaValues.NONE;
    }

    private int integerOrZero(@Nullable Object value) {
        var number = state.toNumber(value);
        return number == null ? 0 : (int) LuaNumbers.toLong(number);
    }

    private LuaError error(String message) {
        return state.raise(RespToLua.errorTable(state, "ERR " + message));
    }
}
