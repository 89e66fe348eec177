package org.bellwether.lua;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.bellwether.lua.value.LuaNumbers;
import org.junit.jupiter.api.Test;

class LuaLanguageTest {
    private final LuaTestHost runner = new LuaTestHost();

    @Test
    void operatorsFollowTheirPrecedenceAndConvertStrings() {
        runner.check("""
                return 2 + 3 * 4 ^ 2 / 8 --> 8
                return -2 ^ 2 .. 2 ^ 3 ^ 2 --> -4512
                return -7 % 3 .. ' ' .. 7 % -3 .. ' ' .. 5.5 % 2 --> 2 -2 1.5
                return '10' + ' 0x10 ' * '1e1' --> 170
                return 10 ^ -5 == 1e-5 and 10 ^ 29 == 1e29 and (-2) ^ 3 .. 0 ^ 0 --> -81
                return 1 == '1' --> false
                return 'a' < 'B' --> false
                return nil or false and 1 --> false
                return #{1, 2, nil, 4} --> 4
                return '\\x41\\65\\t' == 'x41A\\9' --> true
                return [==[¶a]]b]==] --> a]]b
                """);
    }

    @Test
    void numbersHaveFourteenDigits() {
        runner.check("""
                return 0.1 --> 0.1
                return 1/3 --> 0.33333333333333
                return 1e14 .. ' ' .. 1e15 .. ' ' .. 99999999999999 --> 1e+14 1e+15 99999999999999
                return 3.0 .. ' ' .. -0.0 .. ' ' .. 2^31 --> 3 -0 2147483648
                return 1/0 .. ' ' .. -1/0 .. ' ' .. 0/0 --> inf -inf -nan
                return 0.0001 .. ' ' .. 0.00001 --> 0.0001 1e-05
                """);
        assertEquals("0.10000000000000001", LuaNumbers.format(0.1, 17));
        assertEquals("9007199254740992", LuaNumbers.format(0x1p53, 17));
        assertEquals("1e+20", LuaNumbers.format(1e20, 17));
        assertEquals(Long.MIN_VALUE, LuaNumbers.toLong(1e20));
        assertEquals(Long.MIN_VALUE, LuaNumbers.toLong(Double.NaN));
        assertEquals(-3, LuaNumbers.toLong(-3.99));
    }

    @Test
    void functionsCaptureVariablesAndPassAnyNumberOfValues() {
        runner.check(
                """
                        local f = {} for i = 1, 2 do f[i] = function() i = i + 10 return i end end f[1]() return f[1]() .. f[2]() --> 2112
                        local n = 0 local function add() n = n + 1 end add() add() return n --> 2
                        local function f(...) return select('#', ...) end return f(nil, nil) .. f((unpack{1, 2})) .. f() --> 210
                        local function f(...) return arg.n .. arg[2] end return f('a', 'b') --> 2b
                        local function f(n) if n == 0 then return 'done' end return f(n - 1) end return f(100000) --> done
                        local t, i = {}, 1 i, t[i] = 2, 'x' return t[1] --> x
                        local t = {a = {}} function t.a:f(x) return self == t.a and x end return t.a:f(5) --> 5
                        local i = 0 repeat local j = i i = i + 1 until j == 2 return i --> 3
                        """);
    }

    @Test
    void metatablesChangeOperators() {
        runner.check(
                """
                        return setmetatable({}, {__index = setmetatable({}, {__index = function(_, k) return k end})}).x --> x
                        local s = {} setmetatable({}, {__newindex = s}).x = 1 return s.x --> 1
                        return setmetatable({}, {__call = function(_, a) return a end})(4) --> 4
                        return 1 .. setmetatable({}, {__concat = function(a) return a + 1 end}) --> 2
                        local m = {__lt = function() return false end} return setmetatable({}, m) <= setmetatable({}, m) --> true
                        return #setmetatable({1}, {__len = function() return 5 end}) --> 1
                        for k in pairs(setmetatable({a = 1}, {__pairs = error})) do return k end --> a
                        return tostring(setmetatable({}, {__tostring = function() return 'me' end})) --> me
                        setmetatable(setmetatable({}, {__metatable = 1}), {}) --> error: user_script:1: cannot change a protected metatable
                        local t = {} setmetatable(t, {__index = t}) return t.x --> error: user_script:1: loop in gettable
                        """);
    }

    @Test
    void runtimeErrorsNameTheLineAndTheVariable() {
        runner.check(
                """
                        local x¶¶x() --> error: user_script:3: attempt to call local 'x' (a nil value)
                        KEYS() --> error: user_script:1: attempt to call global 'KEYS' (a table value)
                        local t = {} return t.a.b --> error: user_script:1: attempt to index field 'a' (a nil value)
                        local t = {} t:m() --> error: user_script:1: attempt to call method 'm' (a nil value)
                        local u (function() return u + 1 end)() --> error: user_script:1: attempt to perform arithmetic on upvalue 'u' (a nil value)
                        return 'a' .. {} --> error: user_script:1: attempt to concatenate a table value
                        return 1 < '2' --> error: user_script:1: attempt to compare number with string
                        KEYS[nil] = 1 --> error: user_script:1: table index is nil
                        for i = 1, 'x' do end --> error: user_script:1: 'for' limit must be a number
                        error('boom') --> error: user_script:1: boom
                        error('boom', 0) --> error: boom
                        error() --> error: nil
                        local function f() error('up', 2) end¶f() --> error: user_script:2: up
                        return select(2, xpcall(function() error('a', 0) end, function(e) return e .. 'b' end)) --> ab
                        return select(2, xpcall(error, error)) --> error in error handling
                        return select(2, pcall(host.raise, {err = 'MY text'})) --> MY text
                        """);
    }

    @Test
    void syntaxErrorsHaveLuasText() {
        runner.check(
                """
                        return 1 + --> error: user_script:1: unexpected symbol near '<eof>'
                        goto done --> error: user_script:1: '=' expected near 'done'
                        return 4 // 2 --> error: user_script:1: unexpected symbol near '/'
                        return 1 << 2 --> error: user_script:1: unexpected symbol near '<'
                        if true then¶ --> error: user_script:2: 'end' expected (to close 'if' at line 1) near '<eof>'
                        return 1x --> error: user_script:1: malformed number near '1x'
                        break --> error: user_script:1: no loop to break near '<eof>'
                        return loadstring('return 1+1')() --> 2
                        return select(2, loadstring('\\27Lua', '=b')) --> b:1: unexpected symbol near 'char(27)'
                        local p, i = {'return ', '7'}, 0 return load(function() i = i + 1 return p[i] end)() --> 7
                        """);
        assertEquals("nil", runner.run("do ".repeat(199) + "end ".repeat(199)));
        assertEquals("error: user_script:1: chunk has too many syntax levels",
                runner.run("do ".repeat(200) + "end ".repeat(200)));
        assertEquals("error: user_script:1: main function has more than 200 local variables",
                runner.run("local a ".repeat(201)));
    }

    @Test
    void longChainsKeepTheirMeaning() {
        assertEquals("50001", runner.run("local a = 1 return a" + " + a".repeat(50_000)));
        String loop = "local t = {n = 0} t.t = t function t:f() t.n = t.n + 1 return t end ";
        assertEquals("20000", runner.run(loop + "t" + ".t:f()".repeat(20_000) + " return t.n"));
        for (int length = 20; length < 30; length++) {
            String path = "t" + ".t".repeat(length);
            assertEquals("3", runner.run(loop + path + ".x = 1 function " + path
                    + ":g() return 2 end return t.x + " + path + ":g()"));
        }
    }
}
