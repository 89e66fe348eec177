package org.bellwether.cli.serve;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The pipe holds 1 KiB, and the log output 1 MiB.
@Timeout(60)
class LogOutputTest {
    private static final String TEXT = "x".repeat(990);

    private final PipedInputStream pipe = new PipedInputStream(1_024);
    private final BufferedReader reader = new BufferedReader(new InputStreamReader(pipe, UTF_8));
    private final LogOutput output;
    private final PrintStream log;

    LogOutputTest() throws IOException {
        output = new LogOutput(new PipedOutputStream(pipe));
        log = new PrintStream(output, true, UTF_8);
    }

    @Test
    void outputThatIsNotReadCostsLinesAndDelaysNothing() throws Exception {
        int lines = 5_000;
        for (int i = 0; i < lines; i++)
            log.println(i + " " + TEXT);
        int read = 0;
        int dropped = 0;
        // There are several notices if the thread of the output starts late.
        while (read + dropped < lines) {
            var line = reader.readLine();
            if (line.endsWith(" log lines were dropped here, because the output was not read")) {
                dropped += Integer.parseInt(line.substring(0, line.indexOf(' ')));
            } else {
                assertEquals((read + dropped) + " " + TEXT, line);
                read++;
            }
        }
        assertEquals(lines, read + dropped);
        assertTrue(read > 1_000 && read < 1_200, read + " lines read");
        log.println("next");
        assertEquals("next", reader.readLine());
    }

    @Test
    void lastLinesAreWrittenBeforeTheProcessEnds() throws Exception {
        for (int i = 0; i < 900; i++)
            log.println(i + " " + TEXT);
        var reading = Thread.ofVirtual().start(() -> reader.lines().limit(900).forEach(_ -> {
        }));
        output.awaitWritten();
        reading.join();
        // Nothing reads this one, so the wait ends without it.
        log.println(TEXT + TEXT);
        output.awaitWritten();
    }
}
