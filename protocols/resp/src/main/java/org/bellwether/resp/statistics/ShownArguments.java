package org.bellwether.resp.statistics;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.redis.toolkit.Arguments;

/// The arguments of a request as logs show them: shortened, and without passwords.
public final class ShownArguments {
    private static final String REDACTED = "(redacted)";
    private static final List<String> SECRET_PARAMETERS = List.of("requirepass", "masterauth",
            "masteruser", "tls-key-file-pass", "tls-client-key-file-pass");

    private ShownArguments() {}

    /// Each char of the result stands for one byte. The notes about omissions are those of Redis.
    public static List<String> of(Arguments arguments, int countMax, int bytesMax) {
        int count = arguments.count() <= countMax ? arguments.count() : countMax - 1;
        var shown = new ArrayList<String>(count + 1);
        for (int i = 0; i < count; i++)
            shown.add(isSecret(arguments, i) ? REDACTED : shortened(arguments.raw(i), bytesMax));
        if (count < arguments.count())
            shown.add("... (" + (arguments.count() - count) + " more arguments)");
        return shown;
    }

    private static String shortened(byte[] argument, int bytesMax) {
        var text = new String(argument, 0, Math.min(argument.length, bytesMax), ISO_8859_1);
        return argument.length <= bytesMax
                ? text
                : text + "... (" + (argument.length - bytesMax) + " more bytes)";
    }

    private static boolean isSecret(Arguments arguments, int index) {
        if (index == 0) return false;
        if (arguments.is(0, "auth")) return true;
        if (arguments.is(0, "hello"))
            return arguments.is(index - 1, "auth") || index > 1 && arguments.is(index - 2, "auth");
        if (arguments.is(0, "acl")) return index > 1 && arguments.is(1, "setuser");
        return arguments.is(0, "config")
                && SECRET_PARAMETERS.stream().anyMatch(name -> arguments.is(index - 1, name));
    }
}
