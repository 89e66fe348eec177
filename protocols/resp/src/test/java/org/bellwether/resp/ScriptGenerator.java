package org.bellwether.resp;

import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Makes random scripts that call commands on a few keys, and return what they have seen among other values. Their replies do not
/// depend on time.
final class ScriptGenerator {
    private static final List<String> KEYS = List.of("KEYS[1]", "KEYS[2]", "'a'", "'b'", "'c'");
    private static final List<String> SCALARS = List.of("0", "1", "-7", "3.99", "0.1", "2^53",
            "1e20", "-1/0", "'12'", "'text'", "''", "'a\\0b'", "'two words\\r\\n'", "ARGV[1]",
            "ARGV[2]", "#ARGV");
    private static final List<String> ODD_VALUES = List.of("nil", "true", "false", "{}", "ARGV[9]",
            "cjson.null");
    /// `K` stands for a key, `V` for a value.
    private static final List<String> COMMANDS = List.of("'get',K", "'GET',K", "'set',K,V",
            "'set',K,V", "'set',K,V,'nx'", "'set',K,V,'xx','get'", "'set',K,V,'ex',9999",
            "'set',K,V,V", "'del',K,K", "'incr',K", "'incrby',K,V", "'append',K,V", "'mget',K,K",
            "'mset',K,V,K,V", "'msetnx',K,V", "'exists',K,K", "'strlen',K", "'type',K",
            "'getdel',K", "'getrange',K,0,V", "'rename',K,K", "'renamenx',K,K", "'copy',K,K",
            "'persist',K", "'pexpireat',K,4102444800000", "'expire',K,0", "'dbsize'", "'ping'",
            "'echo',V", "'select',0", "'publish','news',V", "'get'", "'nosuch',K", "'multi'",
            "'object','refcount','none'");
    /// `X` stands for any expression.
    private static final List<String> EXPRESSIONS = List.of("{X,X}", "{X,X,X}", "{ok=X}", "{err=X}",
            "{map={[V]=X}}", "{set={[V]=true}}", "{double=V}", "{big_number=V}",
            "{verbatim_string={format=V,string=V}}", "redis.status_reply(X)",
            "redis.error_reply(X)", "redis.sha1hex(V)", "type(X)", "tonumber(X)", "(X == false)",
            "(X or X)", "(V .. X)", "(V + V)", "cjson.encode({X})", "cmsgpack.pack(X)");

    private final Random random;

    ScriptGenerator(Random random) {
        this.random = random;
    }

    String next() {
        var script = new StringBuilder("local seen = {}\n");
        for (int left = random.nextInt(4); left > 0; left--) {
            script.append(switch (random.nextInt(16)) {
                case 0, 1 -> "redis.setresp(3)";
                case 2 -> "if " + expression(1) + " then error(" + errorValue() + ") end";
                case 3, 4 -> "seen[#seen + 1] = {pcall(redis.call," + command() + ")}";
                default -> "seen[#seen + 1] = " + call();
            }).append('\n');
        }
        var result = expression(3);
        return script + "return " + (random.nextBoolean() ? result : "{seen," + result + "}");
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private String call() {
        return (random.nextInt(3) == 0 ? "redis.call(" : "redis.pcall(") + command() + ")";
    }

    private String command() {
        return fill(any(COMMANDS), 0);
    }

    private String expression(int depth) {
        return switch (random.nextInt(depth == 0 ? 4 : 10)) {
            case 0 -> any(ODD_VALUES);
            case 1 -> any(SCALARS);
            case 2, 3 -> call();
            default -> fill(any(EXPRESSIONS), depth - 1);
        };
    }

    private String fill(String template, int depth) {
        return Pattern.compile("\\b[KVX]\\b").matcher(template)
                .replaceAll(found -> Matcher.quoteReplacement(switch (found.group()) {
                    case "K" -> any(KEYS);
                    case "V" -> "(" + any(random.nextInt(30) == 0 ? ODD_VALUES : SCALARS) + ")";
                    default -> expression(depth);
                }));
    }

    /// Redis 7.4 copies the line ends of an error into its reply, which breaks the protocol.
    private String errorValue() {
        return any(SCALARS).replace("\\r\\n", "");
    }
}
