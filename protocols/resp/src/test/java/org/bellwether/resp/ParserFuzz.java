package org.bellwether.resp;

import java.util.Arrays;
import org.bellwether.resp.protocol.Conversation;

/// The entry point for Jazzer, which generates inputs guided by coverage. The result of the parser must not depend on how
/// the bytes are split, and there must be no exception. Jazzer 0.30.0 runs on JDK 25 (28,000 inputs a second on two busy
/// cores), so that `mvn -Pjazzer -DskipTests -pl protocols/resp -am test` runs it for a minute. `mvn verify`
/// does not include it, because it loads agents into the JVM.
public final class ParserFuzz {
    private ParserFuzz() {}

    /// @param data the position of the split, then the input
    public static void fuzzerTestOneInput(byte[] data) {
        if (data.length == 0) return;
        var input = Arrays.copyOfRange(data, 1, data.length);
        int cut = input.length == 0 ? 0 : Byte.toUnsignedInt(data[0]) % input.length;
        var whole = new Conversation().say(input.clone());
        var pieces = new Conversation().say(Arrays.copyOf(input, cut));
        if (!pieces.isRefused()) pieces.say(Arrays.copyOfRange(input, cut, input.length));
        if (!whole.heard().equals(pieces.heard()))
            throw new AssertionError(whole.heard() + " became " + pieces.heard());
    }
}
