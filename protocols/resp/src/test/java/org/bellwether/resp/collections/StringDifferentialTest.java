package org.bellwether.resp.collections;

import java.io.IOException;
import java.util.List;
import org.bellwether.resp.NeedsRedis;
import org.junit.jupiter.api.Test;

@NeedsRedis
class StringDifferentialTest extends CollectionDifferential {
    @Override
    boolean includes(DocumentedCommand command) {
        return List.of("lcs", "getrange", "strlen").contains(command.name());
    }

    @Override
    List<String> setUp() {
        return List.of("SET k1 " + text(), "SET k2 " + text(), "RPUSH k3 a");
    }

    private String text() {
        var text = new StringBuilder();
        for (int i = random.nextInt(30); i >= 0; i--)
            text.append((char) ('a' + random.nextInt(3)));
        return text.toString();
    }

    @Test
    void aLargeStringBehavesAsInRedis() throws IOException {
        reset(2);
        for (var line : List.of("SET k abc EX 1000", "SETRANGE k 1048574 xy", "APPEND k z",
                "STRLEN k", "TYPE k", "OBJECT ENCODING k", "GETRANGE k 0 4", "GETRANGE k -5 -1",
                "PERSIST k", "INCR k", "INCRBYFLOAT k 1", "SETRANGE k 33554431 !", "COPY k l",
                "RENAME k m", "SETNX m x", "LPUSH m x", "STRLEN l", "GETRANGE m 1048570 1048580",
                "SET l short", "GET l", "DBSIZE"))
            assertSame(line.split(" ", -1));
    }
}
