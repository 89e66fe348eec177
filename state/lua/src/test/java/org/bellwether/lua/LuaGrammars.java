package org.bellwether.lua;

import java.util.List;
import java.util.Random;

/// The rules for generated programs. Each program gets the function `log` as its argument.
final class LuaGrammars {
    /// Every loop ends, and no function that a program defines can call itself.
    static final String PROGRAM = """
            local log = ...
            local a, b, c, s, u, t, v = 1, 2.5, -3, 'ab', '10', {1, 2, 3, x = 4}, nil
            local mt = {__index = function(_, k) log('index', k) return 7 end}
            for _, e in ipairs{'add', 'sub', 'mul', 'div', 'mod', 'unm', 'concat', 'eq', 'lt', 'call'} do
              mt['__' .. e] = function(x, y) log(e, type(x), type(y)) return #e end
            end
            local m, o = setmetatable({}, mt), setmetatable({}, mt)
            local function bump() a = a + 1 return a end
            local function many(...) return select('#', ...), ... end
            <GUARDED> <GUARDED> <GUARDED> <GUARDED> <GUARDED>
            return a, b, c, s, t, v""";

    static final String LANGUAGE = """
            GUARDED = log(pcall(function(...) <BLOCK> end, 1, nil, 'z'))¶
            BLOCK = <STAT> | <STAT>;¶<STAT> | <STAT>;¶<STAT>;¶<STAT> | <STAT> return <LIST>
            STAT = log(a) | log(<LIST>) | <VAR> = <NUM> | s = (<TEXT>):sub(1, 20) | v = <ANY>
            STAT = t[<KEY>] = <ANY> | t[<KEY>] = nil | t[#t + 1] = <NUM> | t = <TABLE> | t[a] = bump()
            STAT = a, b, t[<KEY>] = <NUM>, <NUM>, <LIST> | local a, v = <NUM>, <LIST> | local b = <NUM>
            STAT = if <TEST> then¶<BLOCK>¶end | if <TEST> then <BLOCK> elseif <TEST> then <BLOCK> else <BLOCK> end
            STAT = for c = <SMALL>, <SMALL> do <BLOCK> end | for b = 3, 1, -0.75 do if <TEST> then break end <BLOCK> end
            STAT = for k, v in pairs(<TABLE>) do log(k, v) end | for c, v in ipairs{<LIST>} do <BLOCK> end
            STAT = do local n = 1 while n < 3 do n = n + 1 <BLOCK> end end | do <BLOCK> end
            STAT = do local n = 1 repeat n = n + 1 local z = n <STAT> until z > 2 end
            STAT = do local fs = {} for i = 1, 2 do fs[i] = function(...) i = i + <NUM> return i end end log(fs[1](), fs[2](), fs[1]()) end
            STAT = log(pcall(function(b, ...)¶<BLOCK>¶end, <NUM>, <LIST>)) | table.insert(t, <ANY>) | log(table.remove(t))
            STAT = if <TEST> then error(<TEXT>, <SMALL>) end | log((function(...) return arg end)(<LIST>))
            VAR = a | b | c
            SMALL = 1 | 2 | 3
            KEY = 1 | 2 | 3 | 4 | 5 | 9 | 17 | 'x' | 'y' | 'key' | 1.5 | true | -1 | u | #t | <VAR>
            NUM = a | b | c | 7 | 0.1 | 1e15 | 0x10 | #s | #t | bump() | (<OPERAND> <MATH> <NUM>) | <OPERAND> <MATH><SPACE><NUM>
            NUM = (- <OPERAND>) | (<TEST> and <NUM> or <NUM>) | m.k | m(<LIST>) | (many(<LIST>)) | math.floor(<NUM>) | (b ^ 2)
            OPERAND = a | b | c | a | b | c | u | m | bump() | #s | t[<KEY>] | t.x
            MATH = + | - | * | / | %
            SPACE =   |   |   | ¶
            TEXT = s | u | 'q' | "\\65\\n" | [[x]] | s .. <TEXT> | #t .. <TEXT> .. '' | type(<ANY>) | tostring(not (<TEST>)) | s:upper() | u .. m .. s
            TEST = true | v | <NUM> < <NUM> | <NUM> >= <NUM> | <TEXT> <= <TEXT> | <ANY> == <ANY> | <ANY> ~= <ANY>
            TEST = not (<TEST>) | (<TEST> and <TEST>) | (<TEST> or <TEST>) | m == o | m <= o | m > o | <OPERAND> > <OPERAND>
            ANY = a | <NUM> | <NUM> | (<TEXT>) | (<TEST>) | nil | false | t[<KEY>] | <TABLE> | (...) | t.x<SPACE>.y | v
            LIST = a | <ANY> | <ANY>,<SPACE><LIST> | many(<LIST>) | ... | unpack(t, 1, 3) | select(2, 1, <LIST>)
            TABLE = {} | {<LIST>} | {<ITEMS>} | {<ITEMS>, <LIST>}
            ITEMS = 1 | <ANY>, <ITEMS> | [<KEY>] = <ANY>; <ITEMS> | y = <ANY> | nil, <ITEMS>
            """;

    private static final String VALUES = """
            INT = 1 | 0 | 2 | 3 | -1 | -2 | 5 | 10 | -10 | 2.7 | '2' | 100
            NUM = <INT> | 0.5 | -1.5 | 0.1 | 1/3 | 255 | 256 | 65536 | -129 | -32769 | 2^31 | -2^31 | 2^32 + 5 | 2^53 | 2^63 | -2^63
            NUM = 1e14 | 1e15 | 123456789012345 | 1e-5 | 0.0001 | 1e100 | 1e308 | 5e-324 | 99999.95 | 1/0 | -1/0 | <DIGIT><DIGIT>.<DIGIT><DIGIT>5 | <DIGIT>.<DIGIT>e-<DIGIT>
            DIGIT = 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9
            STR = '' | '<CHARS>' | '<CHARS><CHARS>' | '<CHARS><CHARS><CHARS>' | 'hello (big) world' | ('ab'):rep(9)
            CHARS = a | b | ab | A |   | 1 | 42 | ( | ) | . | - | ] | \\0 | \\n | \\200 | " | / | % | <CHARS><CHARS> | <CHARS><CHARS>
            ANY = <NUM> | <STR> | <INT> | nil | true | {} | type | ('ab'):rep(60)
            """;

    static final String STANDARD_CALLS = VALUES
            + """
                    CALL = string.find(<STR>, <PATTERN>) | string.find(<STR>, <PATTERN>, <INT>, <ANY>) | (<STR>):match(<PATTERN>, <INT>)
                    CALL = string.match(<STR>, <PATTERN>) | string.gsub(<STR>, <PATTERN>, <REPLACEMENT>) | string.gsub(<STR>, <PATTERN>, <REPLACEMENT>, <INT>)
                    CALL = (function() for a, b in string.gmatch(<STR>, <PATTERN>) do log(a, b) end end)()
                    CALL = string.format('<FLAG><FLOAT>', <NUM>) | string.format('<FLAG><FLOAT>,<FLAG><WHOLE>%%', <NUM>, <NUM>)
                    CALL = string.format('<FLAG>s%q', <STR>, <STR>) | string.format('<FLAG><CHARS>', <ANY>) | tostring(<NUM>) | <NUM> .. ''
                    CALL = string.<SLICE>(<STR>, <INT>, <INT>) | string.<SLICE>(<ANY>, <INT>) | (<STR>):<UNARY>(<ANY>) | string.char(<INT>, <ANY>)
                    CALL = tonumber('<NUMERAL>') | tonumber('<NUMERAL>', <RADIX>) | '<NUMERAL>' + 1 | math.<EXACT>(<NUM>, <NUM>) | math.<EXACT>(<ANY>, 1)
                    CALL = table.concat(<LIST>, <STR>, <INT>) | table.concat(<LIST>) | unpack(<LIST>, <INT>, <INT>) | select(<INT>, 1, 2, 3) | table.maxn(<LIST>)
                    CALL = (function(t) log(table.<CHANGE>) return t end)(<LIST>) | <BASE>(<ANY>, <ANY>) | <BASE>()
                    CALL = (function(t) table.sort(t, function(a, b) log(a, b) return <ORDER> end) return t end)({<NUMBERS>})
                    PATTERN = '<ITEMS>' | '<ITEMS>' | '<ITEMS>' | '^<ITEMS>' | '<ITEMS>$'
                    ITEMS = <CLASS> | <CLASS><REPEAT> | <CLASS><REPEAT><ITEMS> | (<ITEMS>) | (<ITEMS>)<ITEMS> | ()<ITEMS> | %b() | %f[%w]<ITEMS> | (.)%1 | <CHARS>
                    CLASS = a | b | . | . | %a | %d | %s | %w | %W | %p | %l | %u | %x | %c | %z | %. | [ab] | [^a] | [a-z] | [%d-] | []] | [^%s(] | [a
                    REPEAT = * | + | - | ?
                    REPLACEMENT = 'x' | '%0%0' | '[%1]' | '%2' | '%%%a%' | 7 | {a = 'A', b = false, ab = {}} | log | string.upper | true
                    FLAG = % | % | %<DIGIT> | %-<DIGIT> | %0<DIGIT> | %+ | % .<DIGIT> | %# | %#.0 | %.0 | %.17 | %020.<DIGIT> | %.40 | %123 | %------
                    FLOAT = f | g | e | G | E
                    WHOLE = d | i | x | X | o | u | c
                    SLICE = sub | byte | rep
                    UNARY = len | upper | lower | reverse
                    NUMERAL = 1 | 0x | f | . | e | - | + |   | 10 | 99999999999 | inf | p | z | <NUMERAL><NUMERAL> | <NUMERAL><NUMERAL> | 1<NUMERAL>
                    RADIX = 2 | 16 | 36 | 10 | 1
                    EXACT = floor | ceil | abs | sqrt | fmod | modf | frexp | ldexp | max | min | deg | rad
                    LIST = {} | {<NUMBERS>} | {<ANY>, <ANY>, <ANY>} | {1, nil, 3, [5] = 5}
                    NUMBERS = 1 | <DIGIT>, <DIGIT>, <NUMBERS> | <DIGIT>, <DIGIT>, <DIGIT>, <NUMBERS> | <DIGIT>, <NUMBERS>
                    CHANGE = insert(t, <ANY>) | insert(t, <INT>, <ANY>) | remove(t) | remove(t, <INT>) | sort(t) | insert(t) | foreach(t, log) | foreachi(t, log)
                    ORDER = a < b | a > b | a % 3 < b % 3 | a <= b
                    BASE = assert | rawequal | rawget | type | tonumber | next | setmetatable | ipairs | select | xpcall
                    """;

    static final String REDIS_CALLS = VALUES
            + """
                    CALL = cjson.encode(<DATA>) | cjson.decode(cjson.encode(<DATA>)) | cjson.decode([==[<JSON>]==]) | cjson.decode([==[<JSON>]==])
                    CALL = (function(j) log(j.<SETTING>) return j.encode(<DATA>), j.decode([==[<JSON>]==]) end)(cjson.new())
                    CALL = cmsgpack.pack(<DATA>, <DATA>) | cmsgpack.unpack(cmsgpack.pack(<DATA>, <DATA>)) | cmsgpack.unpack('<PACKED>')
                    CALL = cmsgpack.unpack_one('<PACKED>', <INT>) | cmsgpack.unpack_limit('<PACKED>', <INT>, <INT>)
                    CALL = struct.pack('<LAYOUT>', <NUM>, <NUM>, <ANY>) | struct.size('<LAYOUT>') | struct.unpack('<LAYOUT>', '<PACKED><EIGHT>\\0<EIGHT>')
                    CALL = struct.unpack('<LAYOUT>', '<PACKED><EIGHT>', <DIGIT>) | bit.<BIT>(<NUM>, <NUM>) | bit.<BIT>(<ANY>)
                    CALL = math.randomseed(<NUM>), math.random(), math.random(<INT>), math.random(<INT>, 1000000)
                    DATA = 1 | <ANY> | <NUM> | <STR> | cjson.null | {<DATA>, <DATA>} | {<FIELDS>} | {<FIELDS>, <FIELDS>}
                    FIELDS = 1 | <DATA>, <FIELDS> | [<STR>] = <DATA> | [<INT>] = <DATA> | name = <DATA>, <FIELDS> | [true] = 1
                    JSON = 1 | -2.5e3 | true | false | null | "<JSONTEXT>" | [<JSON>] | [<JSON>, <JSON>] | [] | {} | {"a": <JSON>} | {"<JSONTEXT>":<JSON>,"id":<JSON>}
                    JSON = [<JSON>,<JSON>,<JSON>] | {"k":<JSON>, "long key":<JSON>, "z":<JSON>} | <BROKEN>
                    BROKEN = , | 0x10 | nan | -Infinity | +1 | 01 | - | 1. | tru | [1, | [1,] | {"a" | {1:2} | {"a":1,} | " | 1 2 | } | : | x
                    JSONTEXT = a | b c | \\n | \\/ | \\u00e9 | \\u0000 | \\ud83d\\ude00 | \\u20ac | <JSONTEXT><JSONTEXT> | <JSONTEXT><JSONTEXT> | \\ud83d | \\q
                    SETTING = encode_sparse_array(true, <INT>, <INT>) | encode_max_depth(<INT>) | decode_max_depth(<INT>) | encode_number_precision(<INT>)
                    SETTING = encode_invalid_numbers(<SWITCH>) | decode_invalid_numbers(<SWITCH>) | encode_keep_buffer(<SWITCH>)
                    SWITCH = true | false | 'on' | 'off' | 'null' | nil
                    PACKED = \\1 | \\255 | \\192 | \\195 | \\193 | \\196\\1a | \\161a | \\146<PACKED><PACKED> | \\129<PACKED><PACKED> | \\20<DIGIT><EIGHT> | \\21<DIGIT><EIGHT>
                    PACKED = \\220\\0\\1<PACKED> | \\222\\0\\1<PACKED><PACKED> | \\217\\2ab | <PACKED><PACKED> | \\210\\255\\255\\0\\0 | \\146
                    EIGHT = \\0\\0\\0\\1\\2\\3\\4\\5 | \\200\\1\\2\\3\\4\\5\\6\\200 | \\2abcdefg
                    LAYOUT = <OPTION> | <OPTION><OPTION> | <OPTION><OPTION><OPTION> | ><OPTION><OPTION> | !<OPTION><OPTION> | !<DIGIT><OPTION><OPTION>
                    OPTION = b | B | h | H | l | L | T | i | I | i<DIGIT> | I<DIGIT> | f | d | x | c | c<DIGIT> | Bc0 | s |   | > | z | i16
                    BIT = tobit | bnot | band | bor | bxor | lshift | rshift | arshift | rol | ror | bswap | tohex
                    """;

    static final String CALL_PROGRAM = "local log = ... return <CALL>";

    private static final List<String> FRAGMENTS = List.of("end", " do ", "(", ")", "[", "]", "[[",
            "]]", "[=", "{", "}", "'", "\"", "\\", "\\300", "--", "--[[", "\n", "\r\n", "...", "..",
            ".", ",", "=", "~", " function ", " local ", " break ", " return ", "1e", "0x", ":",
            "\1", "\377", " for ", " until ", ";", "#");

    private LuaGrammars() {}

    /// Returns the source with a few random insertions and deletions.
    static String corrupt(String source, Random random) {
        var text = new StringBuilder(source);
        for (int i = random.nextInt(2); i >= 0; i--) {
            int at = random.nextInt(text.length());
            text.replace(at, at + random.nextInt(4),
                    FRAGMENTS.get(random.nextInt(FRAGMENTS.size())));
        }
        return text.toString();
    }
}
