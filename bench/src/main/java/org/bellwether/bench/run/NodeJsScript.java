package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A load generator in JavaScript. One process serves all turns, so that it stays warm.
final class NodeJsScript {
    private static final List<String> PACKAGES = List.of("bullmq@6.9.14", "ioredis@6.2.0");

    private final String file;
    private final Process process;

    /// Installs the libraries, unless an earlier run has done so.
    ///
    /// @param file in the directory `bench`
    NodeJsScript(Launcher launcher, Path home, String file) throws IOException {
        var packages = home.resolve("bench/target").resolve(String.join("-", PACKAGES));
        if (!Files.exists(packages.resolve("package-lock.json")))
            launcher.run("npm", "install", "--prefix", packages, "--ignore-scripts", "--no-audit",
                    "--no-fund", PACKAGES);
        this.file = file;
        this.process = launcher.startPiped("env", "NODE_PATH=" + packages.resolve("node_modules"),
                "node", home.resolve("bench").resolve(file));
    }

    static boolean canRun() {
        return Launcher.isInstalled("npm");
    }

    /// Sends the fields and the servers' credentials as one line, and waits for the turn's result.
    Load.Speed runTurn(ServerGroup servers, Object... fields) throws IOException {
        var all = new ArrayList<>(List.of(fields));
        var login = servers.login();
        if (login != null) all.addAll(List.of(TlsLogin.USER, login.password(), login.ca()));
        var line = all.stream().map(String::valueOf).collect(Collectors.joining("\t", "", "\n"));
        process.outputWriter(UTF_8).append(line).flush();
        var reply = process.inputReader(UTF_8).readLine();
        if (reply == null) throw new EOFException(file + " has failed on " + servers.name());
        var words = reply.split(" ", -1);
        return new Load.Speed(Long.parseLong(words[0]), Double.parseDouble(words[1]),
                words.length > 2 ? Double.parseDouble(words[2]) : Double.NaN);
    }
}
