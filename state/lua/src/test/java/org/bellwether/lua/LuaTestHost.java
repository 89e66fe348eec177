package org.bellwether.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaLimitException;
import org.bellwether.lua.value.LuaLimits;
import org.bellwether.lua.value.LuaState;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.bellwether.lua.value.LuaValues;

/// A small host: an engine with the standard globals, `KEYS`, and the table `host`.
final class LuaTestHost {
    static final LuaLimits LIMITS = new LuaLimits(20_000_000, 64 << 20);
    static final LuaString KEYS = LuaString.of("KEYS");
    static final long SEED = Long.getLong("bellwether.seed", 20_261_225);
    static final int PROGRAMS = Integer.getInteger("bellwether.lua.programs", 300);

    /// Defines `show`, which describes any values in the same way in every interpreter.
    static final String SHOW = """
            local function describe(v, depth)
              if type(v) == 'table' then
                if depth > 3 then return '{...}' end
                local parts = {}
                for k, x in pairs(v) do
                  parts[#parts + 1] = describe(k, depth + 1) .. '=' .. describe(x, depth + 1)
                end
                return '{' .. table.concat(parts, ',') .. '}#' .. #v
              elseif type(v) == 'string' then
                return '"' .. v:gsub('[^ -~]', function(c) return '\\\\' .. c:byte() end) .. '"'
              elseif type(v) == 'number' then
                return string.format('%.17g', v)
              end
              return type(v) == 'boolean' and tostring(v) or type(v)
            end
            local function show(...)
              local parts = {}
              for i = 1, select('#', ...) do parts[i] = describe((select(i, ...)), 0) end
              return table.concat(parts, ' ')
            end
            local function try(source)
              local log = {}
              local f, problem = loadstring(source, '=p')
              if not f then return show(problem) end
              local result = show(pcall(f, function(...) log[#log + 1] = show(...) return ... end))
              return (table.concat(log, ';') .. ' => ' .. result):gsub('%-nan', 'nan')
            end
            """;

    final LuaEngine engine = new LuaEngine();
    final LuaState state = engine.state();
    final LuaGlobals globals;

    LuaTestHost() {
        LuaTable host = state.newTable();
        state.define(host, "raise", arguments -> {
            throw state.raise(arguments.get(1));
        });
        state.define(host, "where",
                _ -> state.newString(state.currentChunkName() + ":" + state.currentLine()));
        LuaTable table = engine.newStandardGlobals();
        table.setField("host", host);
        globals = engine.seal(table, KEYS);
    }

    static LuaChunk compile(String source) {
        return LuaEngine.compile(source.getBytes(ISO_8859_1), "@user_script", LIMITS);
    }

    /// Returns the first result as text, or `error: ` and the message.
    String run(String source) {
        return run(source, LIMITS);
    }

    String run(String source, LuaLimits limits) {
        try {
            LuaChunk chunk = compile(source);
            engine.begin(globals, limits, 0);
            engine.setGlobal(KEYS, state.newTable());
            return LuaValues.describe(engine.run(chunk)).toString();
        } catch (LuaError error) {
            return "error: " + error.getMessage();
        }
    }

    /// Checks lines of the form `script --> result`. A `¶` stands for a line break in the script.
    void check(String cases) {
        List<String> failures = new ArrayList<>();
        for (String line : cases.lines().toList()) {
            int arrow = line.indexOf(" --> ");
            String actual = run(line.substring(0, arrow).replace('¶', '\n'));
            if (!actual.equals(line.substring(arrow + 5))) {
                failures.add(line + "\n    but was " + actual);
            }
        }
        assertTrue(failures.isEmpty(), () -> String.join("\n", failures));
    }

    /// Returns a script that defines `results`: one line for each of the programs.
    static String batch(List<String> programs) {
        var script = new StringBuilder(SHOW).append("local results = {}\n");
        for (String program : programs) {
            script.append("results[#results + 1] = try(").append(quote(program)).append(")\n");
        }
        return script.append("results = table.concat(results, '\\n')\n").toString();
    }

    /// Checks that the programs give the lines that another interpreter has given for their batch.
    void compare(List<String> programs, String expectedLines) {
        List<String> expected = expectedLines.lines().toList();
        assertEquals(programs.size(), expected.size(), expectedLines);
        List<String> failures = new ArrayList<>();
        LuaChunk chunk = compile(SHOW + "return try(...)");
        for (int i = 0; i < programs.size() && failures.size() < 8; i++) {
            engine.begin(globals, LIMITS, 0);
            String actual;
            try {
                actual = String.valueOf(engine.run(chunk, LuaString.of(programs.get(i))));
            } catch (LuaLimitException exceeded) {
                throw new AssertionError(programs.get(i), exceeded);
            }
            if (!actual.equals(expected.get(i))) {
                failures.add(programs.get(i) + "\n  expected " + expected.get(i) + "\n  but was  "
                        + actual);
            }
        }
        assertTrue(failures.isEmpty(), () -> "seed " + SEED + "\n" + String.join("\n", failures));
    }

    static String quote(String text) {
        var quoted = new StringBuilder("\"");
        text.chars().forEach(c -> quoted.append(c < ' ' || c > '~' || c == '"' || c == '\\'
                ? "\\" + Integer.toString(1000 + c).substring(1)
                : Character.toString(c)));
        return quoted.append('"').toString();
    }

    static Random seededRandom(String test) {
        System.out.println(test + ": -Dbellwether.seed=" + SEED);
        return new Random(SEED);
    }

    static boolean isInstalled(String program) {
        return Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, program)));
    }
}
