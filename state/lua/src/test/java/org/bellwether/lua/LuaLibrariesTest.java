package org.bellwether.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class LuaLibrariesTest {
    private final LuaTestHost runner = new LuaTestHost();

    @Test
    void stringsAreBytes() {
        runner.check(
                """
                        return string.rep('ab', 3, ',') --> ababab
                        return ('hello'):sub(-4, -2):upper():reverse() --> LLE
                        return #string.format('%s', 'a\\0b') .. string.format('%d', 42.9) --> 142
                        return string.format('%5.2f|%-4d|%04x|%e|%q', 1.005, 7, 255, 1234.5, 'a"') -->  1.00|7   |00ff|1.234500e+03|"a\\""
                        return string.format('%s', nil) --> error: user_script:1: bad argument #2 to 'format' (string expected, got nil)
                        return ('x'):rep({}) --> error: user_script:1: bad argument #1 to 'rep' (number expected, got table)
                        """);
    }

    @Test
    void patternsMatchAndReplace() {
        runner.check(
                """
                        return table.concat({('key:12'):find('(%a+):()(%d+)')}, ' ') --> 1 6 key 5 12
                        return ('f(a(b))c'):match('%b()') --> (a(b))
                        return ('  x y '):match('^%s*(.-)%s*$') --> x y
                        return (('one two'):gsub('%f[%w]%w', string.upper)) --> One Two
                        return (('abc'):gsub('', '-')) --> -a-b-c-
                        return (('a b'):gsub('%w', {a = 1})) --> 1 b
                        local s = '' for k, v in ('a=1,b=2'):gmatch('(%w)=(%w)') do s = s .. v .. k end return s --> 1a2b
                        return ('a.b'):find('.', 1, true) --> 2
                        return ('a'):find('[a') --> error: user_script:1: malformed pattern (missing ']')
                        """);
    }

    @Test
    void tablesSortInsertAndUnpack() {
        runner.check(
                """
                        local t = {3, 1, 2} table.insert(t, 1, 5) table.sort(t) return table.remove(t, 1) .. table.concat(t, ',') --> 12,3,5
                        table.sort({1, 1, 1, 1}, function() return true end) --> error: user_script:1: invalid order function for sorting
                        table.sort({{}, {}}) --> error: attempt to compare two table values
                        return select('#', unpack({}, 1, 7990)) --> 7990
                        return unpack({}, 1, 8000) --> error: user_script:1: too many results to unpack
                        local t = {a = 1, b = 2, 3} for k in pairs(t) do t[k] = nil end return next(t) --> nil
                        """);
    }

    @Test
    void mathAndBitGiveRedisResults() {
        runner.check(
                """
                        math.randomseed(42) return math.random(1000000) --> 744526
                        return math.log10(1000) .. ' ' .. math.exp(1) .. ' ' .. math.sin(math.pi / 6) --> 3 2.718281828459 0.5
                        return math.fmod(-7, 3) .. math.pow(2, 10) --> -11024
                        return bit.bnot(0) .. ' ' .. bit.lshift(1, 31) .. ' ' .. bit.rshift(-1, 1) --> -1 -2147483648 2147483647
                        return bit.tohex(255) --> 000000ff
                        return coroutine.wrap(type) --> error: user_script:1: coroutine.wrap is not supported
                        return type(collectgarbage('count')) .. collectgarbage() .. type(gcinfo()) --> number0number
                        """);
    }

    @Test
    void jsonHasTheHabitsOfCjson() {
        runner.check(
                """
                        return cjson.encode({}) .. cjson.encode({1, nil, 3}) .. cjson.encode({1, a = 2}) --> {}[1,null,3]{"1":1,"a":2}
                        return cjson.encode({[5] = 1}) --> [null,null,null,null,1]
                        return cjson.encode({[1] = 1, [100] = 3}) --> error: user_script:1: Cannot serialise table: excessively sparse array
                        return cjson.encode(0/0) --> error: user_script:1: Cannot serialise number: must not be NaN or Inf
                        return cjson.encode({2^53, 1e14, 'a/b\\127'}) --> [9.007199254741e+15,1e+14,"a\\/b\\u007f"]
                        return cjson.encode('\\255') == '"\\255"' --> true
                        return cjson.encode(cjson.decode('[]')) --> {}
                        return cjson.decode('[null]')[1] == cjson.null and type(cjson.null) --> userdata
                        return cjson.decode('[0x10]')[1] .. #cjson.decode('[nan]') --> 161
                        return cjson.decode('') --> error: user_script:1: Expected value but found T_END at character 1
                        return #cjson.encode(cjson.decode(('['):rep(1000) .. (']'):rep(1000))) --> 2000
                        return cjson.decode(('['):rep(1001)) --> error: user_script:1: Found too many nested data structures (1001) at character 1001
                        """);
    }

    @Test
    void binaryFormatsUseTheShortestForm() {
        runner.check(
                """
                        return cmsgpack.pack({}, {1, nil, 3}, 300) == '\\144\\130\\1\\1\\3\\3\\205\\1\\44' --> true
                        return cmsgpack.pack(1.5):byte() .. ' ' .. cmsgpack.pack(0.1):byte() --> 202 203
                        return table.concat({cmsgpack.unpack_one('\\1\\2')}, ' ') --> 1 1
                        return table.concat({struct.unpack('>I2i4', struct.pack('>I2i4', 258, -2))}, ' ') --> 258 -2 7
                        """);
    }

    @Test
    void globalsAndLibrariesAreReadOnly() {
        runner.check(
                """
                        x = 1 --> error: user_script:1: Attempt to modify a readonly table
                        KEYS = {} --> error: user_script:1: Attempt to modify a readonly table
                        string.foo = 1 --> error: user_script:1: Attempt to modify a readonly table
                        host.raise = 1 --> error: user_script:1: Attempt to modify a readonly table
                        getmetatable('').__index = {} --> error: user_script:1: Attempt to modify a readonly table
                        getmetatable(_G).__index = nil --> error: user_script:1: Attempt to modify a readonly table
                        rawset(_G, 'x', 1) --> error: Attempt to modify a readonly table
                        setmetatable(_G, nil) --> error: Attempt to modify a readonly table
                        table.insert(math, 1) --> error: Attempt to modify a readonly table
                        KEYS[1] = 'a' return KEYS[1] --> a
                        return rawget(_G, 'x') --> nil
                        """);
        for (String name : List.of("x", "os", "io", "print", "require", "debug", "getfenv")) {
            assertEquals("error: user_script:1: Script attempted to access nonexistent global "
                    + "variable '" + name + "'", runner.run("return " + name));
        }
    }
}
