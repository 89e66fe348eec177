package org.bellwether.lua;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.bellwether.lua.value.LuaLimitException;
import org.bellwether.lua.value.LuaLimits;
import org.junit.jupiter.api.Test;

class LuaBoundsTest {
    private static final LuaLimits SMALL = new LuaLimits(200_000, 4 << 20);
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final LuaTestHost runner = new LuaTestHost();

    private void assertExceeds(LuaLimitException.Resource resource, LuaLimits limits,
            String scripts) {
        for (String script : scripts.lines().toList()) {
            String guarded = "pcall(function() " + script + " end)";
            assertEquals(resource, assertThrows(LuaLimitException.class,
                    () -> runner.run(guarded, limits), script).resource(), script);
            assertEquals("2", runner.run("return 1 + 1"));
        }
    }

    @Test
    void endlessWorkExceedsTheStepsInSpiteOfPcall() {
        assertExceeds(LuaLimitException.Resource.STEPS, new LuaLimits(200_000, 1 << 30), """
                while true do pcall(function() while true do end end) end
                repeat until false
                for i = 1, 0, 0 do end
                local function f() return f() end f()
                for _ in type, 1 do end
                local _ = ('a'):rep(40):find(('a*'):rep(40) .. 'b')
                local _ = ('a'):rep(1e5):find(('a'):rep(5e4) .. 'b', 1, true)
                table.insert({}, -2^31, 1)
                local t = {} for i = 1, 2000 do t[2^52 + i * 2^32 - i] = 1 end
                local t = {} for i = 1, 40 do t = {t, t} end cjson.encode(t)
                local t = {} for i = 1, 9 do t[i] = t end cmsgpack.pack(t)
                local j = cjson.new() j.encode_sparse_array(false, 0) j.encode({[2^30] = 1})
                load(function() return ' ' end)
                """);
    }

    @Test
    void memoryIsCountedBeforeItIsAllocated() {
        assertExceeds(LuaLimitException.Resource.MEMORY, new LuaLimits(1L << 40, 1 << 20),
                """
                        local _ = ('x'):rep(2^31 - 1)
                        local _ = ('x'):rep(1e5):rep(2^31 - 1)
                        local s = 'x' while true do s = s .. s end
                        local t = {} for i = 1, 1e9 do t[i] = i end
                        local t = {} for i = 1, 1e9 do t[-i] = i end
                        local t while true do t = {t} end
                        local f while true do local g = f f = function() return g end end
                        local s = ('x'):rep(1e4) s:gsub('.', s)
                        local function f(...) return f(1, ...) end f()
                        loadstring(('f() '):rep(1e5))
                        local t = {} for i = 1, 100 do t[i] = ('x'):rep(1e5):gmatch('.') end
                        local t = {} for i = 1, 100 do t[i] = loadstring('return "' .. ('x'):rep(5e4) .. '"') end
                        local t = {} for i = 1, 100 do t = setmetatable({('x'):rep(1e5)}, t) end
                        cjson.decode('[' .. ('{},'):rep(1e5) .. '0]')
                        """);
    }

    /// Each of 20 nested calls holds a tenth of the limit, in a place that is no variable.
    @Test
    void operandsThatWaitForACallCountAsHeld() {
        String scripts = """
                return s() .. f()
                return s() == f()
                return s() < f()
                return ({s()}) + f()
                return ({s()})[f()]
                return {s(), f()}
                return {[s()] = f()}
                return {k = s(), f()}
                return s(), f()
                type(s(), f())
                s():len(f())
                local function g() local v = s() return function() return v end end g()(f())
                local function g(v) v = nil f() end g(s())
                local function g(...) f() end g(s())
                ({s()}).k = f()
                local t = {} t[s()] = f()
                local t = {} t[s()], t.k = 1, f()
                local t = setmetatable({}, {__newindex = f}) t.k = s()
                local t = setmetatable({}, {__newindex = f}) local v v, t.k = s(), 1
                local _ = setmetatable({s()}, {__index = f}).k
                for _ in pairs{0, s()} do f() end
                for _ = 1, ('0'):rep(1e5) .. 1 do f() end
                pcall(f, s())
                s():gsub('^', f)
                local n = 0 local _ = ('ab'):gsub('.', function() n = n + 1 return n == 1 and s() or f() end)
                """
                .lines().map(body -> "local depth = 0 local function s() return ('x'):rep(1e5) end"
                        + " local function f() depth = depth + 1 if depth <= 20 then " + body
                        + " end end f()")
                .collect(Collectors.joining("\n"));
        assertExceeds(LuaLimitException.Resource.MEMORY, new LuaLimits(1L << 40, 1 << 20), scripts);
    }

    @Test
    void droppedValuesDoNotCount_andASharedOneCountsOnce() {
        var limits = new LuaLimits(1L << 40, 1 << 20);
        for (String script : """
                local s = '' for i = 1, 1000 do s = s .. ('%036d,'):format(i) end
                local s, t = ('x'):rep(1e5), {} for i = 1, 1e3 do t[i] = s local _ = s .. i end
                for i = 1, 2e4 do local t = {i, k = {function() return i end}} t.t = t end
                local i = 0 while ('x'):rep(1e4) .. i and i < 1e3 do i = i + 1 end
                for i = 1, 100 do pcall(function() error(('x'):rep(5e4) .. i) end) end
                for i = 1, 100 do cjson.decode(cjson.encode({('x'):rep(1e5)})) end
                local function f(s, n) if n > 0 then return f(s:upper(), n - 1) end end f(('x'):rep(1e5), 99)
                table.foreachi({('x'):rep(99):byte(1, -1)}, function() local _ = ('x'):rep(1e5) end)
                for _ in ('x '):rep(5e4):gmatch('x') do end
                """
                .lines().toList()) {
            assertEquals("done", assertDoesNotThrow(
                    () -> runner.run(script + " return 'done'", limits), script));
        }
        assertEquals("true", runner.run("local s = ('x'):rep(5e5) local with = gcinfo() s = nil"
                + " collectgarbage() return gcinfo() < with - 400"));
    }

    @Test
    void deepRecursionIsALuaErrorOnAStackOfOneMegabyte() throws Exception {
        String scripts = """
                local function f() return -(-(-(-(-(-(-(-f()))))))) end f()
                local function f() return {{{{{{{{f()}}}}}}}} end f()
                local t = {} local function f() t[t[t[t[f()]]]] = 1 end f()
                local function f() return #(1 .. #(1 .. #(1 .. f()))) end f()
                local function f() return not (1 == (1 < (f and f()))) end f()
                local t = {} function t:f() local a, b = self:f() end t:f()
                local m = {} m.__lt = function(a, b) return a < b end m.__lt(setmetatable({}, m), setmetatable({}, m))
                local t = setmetatable({}, {__add = function(t) return t + 1 end}) return t + 1
                local s = ('for a in b do '):rep(40) .. ('function f() '):rep(150) .. ('end '):rep(190) local function f(n) if n % 20 == 0 then assert(loadstring(s)) end f(n + 1) end f(0)
                local function f() return 1 + f() end f()
                local function f() for i = 1, 2 do for _ in pairs{1} do if f then local t = {{a = 1 .. f()}} end end end end f()
                local function f() type(type(type(type(type(type(type(type(f())))))))) end f()
                local function f() error(select(2, pcall(f)), 0) end f()
                local function f() for _ in f do end end f()
                local t = setmetatable({}, {__index = function(t, k) return t[k] end}) t:f()
                local t = setmetatable({}, {__newindex = function(t, k) t[k] = 1 end}) t.x = 1
                local t = setmetatable({}, {__concat = function(t) return t .. t end}) return t .. t
                local t = setmetatable({}, {__tostring = function(t) return tostring(t) end}) tostring(t)
                local function f() ('a'):gsub('.', f) end f()
                local t = {} setmetatable(t, {__index = function() ('a'):gsub('.', t) end}) return t.x
                local function f() table.sort({1, 2, 3}, f) end f()
                local m = {} m.__lt = function(a, b) table.sort({a, b}) end m.__lt(setmetatable({}, m), setmetatable({}, m))
                local function f() error(select(2, load(f)), 0) end f()
                local s = 'return ' .. ('{a('):rep(90) .. (')}'):rep(90) local function f(n) if n % 40 == 0 then assert(loadstring(s)) end f(n + 1) end f(0)
                local _ = ('a'):rep(1e4):find(('a?'):rep(1e4))
                local _ = ('a'):rep(1e4):find(('a-'):rep(1e4))
                cjson.decode_max_depth(1e6) cjson.decode(('['):rep(1e5))
                cjson.encode_max_depth(1e6) local t = {} t.t = t cjson.encode(t)
                cmsgpack.unpack(('\\145'):rep(1e5))
                """;
        var task = new FutureTask<>(() -> {
            scripts.lines().forEach(script -> {
                String result = runner.run(script);
                assertTrue(result.endsWith("stack overflow"), script + " gave " + result);
            });
            return runner.run("local function f(n) return n == 0 and 0 or 1 + f(n - 1) end "
                    + "return f(300)");
        });
        // A stack of 1 MB, less the 200 KB that a host may have used.
        new Thread(null, task, "small stack", (1024 - 200) * 1024).start();
        assertEquals("300", task.get());
    }

    private void runAll(List<String> programs) {
        assertTimeoutPreemptively(TIMEOUT, () -> {
            for (String program : programs) {
                try {
                    runner.run("return (function(...) " + program + "\nend)(function(...) "
                            + "return ... end)", SMALL);
                } catch (LuaLimitException _) {
                    // The script was stopped, which is as good as an end.
                } catch (RuntimeException foreign) {
                    throw new AssertionError(LuaTestHost.quote(program), foreign);
                }
            }
        });
    }

    @Test
    void corruptSourceEndsWithAResultOrALuaError() {
        Random random = LuaTestHost.seededRandom("damaged source");
        List<String> programs = new ArrayList<>(new TextGrammar(random, LuaGrammars.LANGUAGE)
                .generate(LuaGrammars.PROGRAM, LuaTestHost.PROGRAMS));
        for (String rules : List.of(LuaGrammars.STANDARD_CALLS, LuaGrammars.REDIS_CALLS)) {
            programs.addAll(new TextGrammar(random, rules).generate(LuaGrammars.CALL_PROGRAM,
                    5 * LuaTestHost.PROGRAMS));
        }
        runAll(programs.stream().map(source -> LuaGrammars.corrupt(source, random)).toList());
    }

    @Test
    void everyLibraryFunctionSurvivesAnyArguments() {
        String functions = runner.run("""
                local names = {}
                for name, value in pairs(_G) do
                  if type(value) == 'function' then names[#names + 1] = name end
                  for field in pairs(type(value) == 'table' and value or {}) do
                    names[#names + 1] = name .. '.' .. field
                  end
                end
                return table.concat(names, ' | ')""");
        var grammar = new TextGrammar(LuaTestHost.seededRandom("library arguments"),
                """
                        ARGUMENTS = <V> | <V>, <V> | <V>, <V>, <V> | <V>, <V>, <V>, <V> | <S>, <S>, <N> | <T>, <N>, <N> | <S>, <N>, <N>
                        V = nil | true | <N> | <N> | <S> | <S> | <T> | log | error | cjson.null
                        N = 0 | 1 | -1 | 3 | 0.5 | 0/0 | 1/0 | -1/0 | 2^31 | 2^31 - 1 | -2^31 | 2^53 | 2^63 | -2^63 | 1e308 | 5e-324
                        S = '' | '<P>' | '<P><P>' | '<P><P><P>' | ('<P><P>'):rep(300)
                        P = a | % | %b | %f | [ | ] | ^ | ( | ) | %1 | .- | \\0 | \\255 | \\221 | %99.99f | %s | c0 | i0 | c2147483647 | ! | 0x | 1e | " | {
                        T = {} | {<V>, <V>, <V>} | {[2^31 - 1] = 1, [2^31] = 1} | _G | setmetatable({}, {__index = log, __call = log})
                        """
                        + "FUNCTION = " + functions);
        runAll(grammar.generate("return <FUNCTION>(<ARGUMENTS>)", 30 * LuaTestHost.PROGRAMS));
    }
}
