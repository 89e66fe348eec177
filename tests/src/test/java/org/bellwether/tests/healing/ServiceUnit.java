package org.bellwether.tests.healing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// How the packaged systemd unit starts and restarts a node.
///
/// @param command    the arguments of `bell`
/// @param finalCodes the exit codes after which the node stays down
record ServiceUnit(List<String> command, Duration restartDelay, List<Integer> finalCodes) {
    private static final String CONFIG = "/etc/bellwether/bellwether.conf";

    static ServiceUnit read() throws IOException {
        var lines = Files.readAllLines(Path.of("../packaging/bellwether.service"));
        assertEquals(List.of("on-failure"), words(lines, "Restart"));
        assertEquals(List.of("0"), words(lines, "StartLimitIntervalSec"));
        return new ServiceUnit(words(lines, "ExecStart").stream().skip(1).toList(),
                Duration.ofSeconds(Long.parseLong(words(lines, "RestartSec").getFirst())),
                Stream.of(List.of("0"), words(lines, "SuccessExitStatus"),
                        words(lines, "RestartPreventExitStatus"))
                        .flatMap(List::stream).map(Integer::valueOf).toList());
    }

    private static List<String> words(List<String> lines, String name) {
        return lines.stream().filter(line -> line.startsWith(name + "="))
                .flatMap(line -> Stream.of(line.substring(name.length() + 1).split(" ", -1)))
                .toList();
    }

    String[] commandWith(Path config) {
        return command.stream().map(word -> word.equals(CONFIG) ? config.toString() : word)
                .toArray(String[]::new);
    }

    boolean restartsAfter(int exitCode) {
        return !finalCodes.contains(exitCode);
    }
}
