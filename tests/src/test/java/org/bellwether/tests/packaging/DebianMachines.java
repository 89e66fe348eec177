package org.bellwether.tests.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.bellwether.cli.terminal.Shell;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Machines;

/// Machines on which the lines of the manual install and run the Debian package. They have the addresses of [Machines].
///
/// They have neither systemd nor an SSH server. So `systemctl enable --now` enables the unit and then runs its command as its
/// user, and `scp` copies to the home folder of the other machine.
final class DebianMachines implements AutoCloseable {
    private static final String START = "systemctl enable --now";
    /// `bell` waits longer than usual, because all machines share the processors.
    private static final String SHELL = """
            set -e -o pipefail
            unset "${!BELL@}"
            bell() { if [ "$1" = ca ]; then command bell "$@"; else command bell "$@" --timeout 60s; fi; }
            sudo() { "$@"; }
            scp() { local host="${2%:}"; cp "$1" "../machine${host##*.}/"; }
            """;
    private static final String SERVICE = """
            setting() { sed -n "s/^$1=//p" /lib/systemd/system/bellwether.service; }
            cd /
            umask "$(setting UMask)"
            exec setpriv --reuid "$(setting User)" --regid "$(setting Group)" --init-groups \\
              env -i PATH=/usr/bin:/bin $(setting ExecStart)
            """;

    private final Machines machines;
    private final Map<Integer, BellProcess> services = new HashMap<>();

    /// @param deb is copied to the home folder of each machine
    DebianMachines(Path dir, int count, Path deb) throws IOException, InterruptedException {
        machines = Machines.withOwnSystems(dir, count);
        for (int machine = 1; machine <= count; machine++)
            Files.copy(deb, Files.createDirectories(home(machine)).resolve(deb.getFileName()));
    }

    Path home(int machine) {
        return machines.folder(machine);
    }

    /// Runs lines that must succeed, as root in the home folder, and returns their output.
    String type(int machine, String lines) throws IOException, InterruptedException {
        var said = machines.shell(machine,
                SHELL + "cd " + Shell.quote(home(machine).toString()) + "\n"
                        + lines.replace(START, "systemctl enable"));
        if (lines.contains(START)) services.put(machine, machines.startScript(machine, SERVICE));
        return said;
    }

    BellProcess service(int machine) {
        return Objects.requireNonNull(services.get(machine));
    }

    @Override
    public void close() {
        machines.close();
    }
}
