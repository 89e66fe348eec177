package org.bellwether.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares `cjson`, `cmsgpack`, `struct`, `bit` and `math.random` with those of Redis 7.4.
@Tag("integration")
class RedisLibrariesTest {
    @Test
    void generatedCallsGiveTheSameResults(@TempDir Path directory) throws Exception {
        String server = System.getenv("TEST_REDIS_7");
        assumeTrue(server != null, "TEST_REDIS_7 does not name a redis-server 7.4");
        List<String> programs = new TextGrammar(LuaTestHost.seededRandom("Redis's libraries"),
                LuaGrammars.REDIS_CALLS)
                .generate(LuaGrammars.CALL_PROGRAM, 10 * LuaTestHost.PROGRAMS);
        int port = freePort();
        Process redis = new ProcessBuilder(server, "--bind", "127.0.0.1", "--port",
                Integer.toString(port), "--save", "", "--dir", directory.toString()).start();
        try (var log = redis.inputReader(ISO_8859_1)) {
            assertTrue(log.lines().anyMatch(line -> line.contains("Ready to accept")));
            new LuaTestHost().compare(programs,
                    evaluate(port, LuaTestHost.batch(programs) + "return results"));
        } finally {
            redis.destroyForcibly().waitFor();
        }
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    private static String evaluate(int port, String script) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(("*3\r\n$4\r\nEVAL\r\n$" + script.length() + "\r\n"
                    + script + "\r\n$1\r\n0\r\nQUIT\r\n").getBytes(ISO_8859_1));
            String replies = new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
            assertTrue(replies.startsWith("$"), replies);
            return replies.substring(replies.indexOf('\n') + 1, replies.lastIndexOf("\r\n+OK"));
        }
    }
}
