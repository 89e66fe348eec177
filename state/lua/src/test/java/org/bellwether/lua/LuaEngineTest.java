package org.bellwether.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.bellwether.lua.value.LuaError;
import org.bellwether.lua.value.LuaFunction;
import org.bellwether.lua.value.LuaLimits;
import org.bellwether.lua.value.LuaString;
import org.bellwether.lua.value.LuaTable;
import org.junit.jupiter.api.Test;

class LuaEngineTest {
    private final LuaTestHost runner = new LuaTestHost();
    private final LuaEngine engine = runner.engine;

    @Test
    void runSeesNothingOfTheRunBeforeIt() {
        String script = """
                local names = ''
                for name in pairs(_G) do names = names .. name end
                return names .. tostring({}) .. tostring(function() end) .. math.random(1e6)
                    .. cjson.encode(1/3) .. #KEYS .. collectgarbage('count')""";
        String first = runner.run(script);
        long steps = runner.state.stepsUsed();
        runner.run("cjson.encode_number_precision(2) math.randomseed(9) KEYS[1] = {} error()");
        assertEquals(first, runner.run(script));
        assertEquals(steps, runner.state.stepsUsed());
        assertEquals(first, new LuaTestHost().run(script));
        engine.begin(runner.globals, LuaTestHost.LIMITS, 0);
        assertNull(engine.run(LuaTestHost.compile("return rawget(_G, 'KEYS')")));
    }

    @Test
    void nextRunCanContinueTheRandomNumbers_whateverSeedAScriptHasSet() {
        var one = LuaTestHost
                .compile("local n = math.random() math.randomseed(1) math.random() return n");
        engine.begin(runner.globals, LuaTestHost.LIMITS, 99);
        var second = engine.run(LuaTestHost.compile("math.random() return math.random()"));
        engine.begin(runner.globals, LuaTestHost.LIMITS, 99);
        engine.run(one);
        engine.begin(runner.globals, LuaTestHost.LIMITS, engine.randomState());
        assertEquals(second, engine.run(one));
    }

    @Test
    void uncaughtErrorCarriesItsValueAndLine() {
        engine.begin(runner.globals, LuaTestHost.LIMITS, 0);
        LuaChunk chunk = LuaTestHost.compile("local function f()\nhost.raise({7})\nend\nf()");
        LuaError error = assertThrows(LuaError.class, () -> engine.run(chunk));
        assertEquals(7.0, assertInstanceOf(LuaTable.class, error.value()).get(1));
        assertEquals("@user_script:2", error.chunkName() + ":" + error.line());
        assertEquals("@user_script:3", runner.run("\n\nreturn select(2, pcall(host.where))"));
    }

    @Test
    void progressListenerEndsAnyLongWorkInSpiteOfPcall() {
        runner.state.setProgressListener(() -> {
            if (runner.state.stepsUsed() > 100_000) throw new CancellationException();
        });
        var unlimited = new LuaLimits(Long.MAX_VALUE, 1 << 26);
        for (String work : List.of("while true do end",
                "local _ = ('a'):rep(40):find(('a*'):rep(40) .. 'b')",
                "table.sort({('x'):rep(7000):byte(1, -1)})",
                "local t = {} for i = 1, 40 do t = {t, t} end cjson.encode(t)")) {
            String script = "xpcall(function() pcall(function() " + work + " end) end, type)";
            assertThrows(CancellationException.class, () -> runner.run(script, unlimited), work);
            assertTrue(runner.state.stepsUsed() < 120_000, work);
            assertEquals("2", runner.run("return 1 + 1", unlimited));
        }
    }

    @Test
    void closureOfLibrarySeesTheGlobalsOfTheRunThatCallsIt() {
        List<LuaFunction> registered = new ArrayList<>();
        LuaTable table = runner.state.newTable();
        runner.state.define(table, "register", arguments -> registered.add(arguments.function(1)));
        LuaGlobals loading = engine.seal(table);
        engine.begin(loading, LuaTestHost.LIMITS, 0);
        engine.run(LuaTestHost.compile("register(function(x) return type(x) end)"));
        LuaFunction function = registered.getFirst();
        assertThrows(LuaError.class, () -> engine.call(function, 1.0));
        engine.switchGlobals(runner.globals);
        assertEquals(LuaString.of("number"), engine.call(function, 1.0));
        engine.begin(runner.globals, LuaTestHost.LIMITS, 0);
        assertEquals(LuaString.of("boolean"), engine.call(function, true));
    }
}
