package org.bellwether.tests.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.bellwether.tests.harness.BashRunner;
import org.bellwether.tests.harness.Sandbox;

/// Debian machines with systemd, at 10.0.0.1 and up. They share `/mnt`, and have no SSH server, so
/// `scp` copies to the home directory of the other machine.
final class DebianMachines implements AutoCloseable {
    /// `bell` waits longer than usual, because all machines share the processors.
    private static final String PRELUDE = """
            cd "/mnt/$HOSTNAME"
            bell() { if [ "$1" = ca ]; then command bell "$@"; else command bell "$@" --timeout 60s; fi; }
            sudo() { if [ "$1" = bell ]; then "$@"; else command sudo "$@"; fi; }
            scp() { local host="${2%:}"; cp "$1" "../machine${host##*.}/"; }
            """;

    private final Sandbox sandbox;

    /// @param deb is copied to the home directory of each machine
    DebianMachines(Path dir, int count, Path deb) throws IOException {
        sandbox = Sandbox.start("packages", "systemd-machines", dir.resolve("machines"),
                "" + count);
        for (int machine = 1; machine <= count; machine++) {
            var home = Files.createDirectories(shared().resolve("machine" + machine));
            Files.copy(deb, home.resolve(deb.getFileName()));
        }
    }

    Path shared() {
        return sandbox.dir().resolve("shared");
    }

    /// Returns a shell of root, in the home directory.
    BashRunner on(int machine) {
        return new BashRunner(List.of(sandbox.dir() + "/on", "" + machine), PRELUDE);
    }

    void awaitLog(int machine, String words) {
        on(machine).await("journalctl -u bellwether -o cat", log -> log.contains(words));
    }

    @Override
    public void close() {
        sandbox.close();
    }
}
