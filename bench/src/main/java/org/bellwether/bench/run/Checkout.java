package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A version of Bellwether that can be measured. Its own `bell` builds it and chooses its JVM flags.
record Checkout(String name, Path directory) {
    static Checkout at(Launcher launcher, Path directory) {
        if (!Files.exists(directory.resolve(".git")))
            return new Checkout(String.valueOf(directory.getFileName()), directory);
        var git = List.of("git", "--no-optional-locks", "-C", directory);
        var commit = launcher.run(git, "rev-parse", "--short=8", "HEAD").strip();
        // The figures of earlier parts do not change what is measured.
        var changes = launcher.run(git, "status", "--porcelain", "--", ":!bench/RESULTS.md",
                ":!bench/*.svg");
        return new Checkout(changes.isEmpty() ? commit : commit + "-dirty", directory);
    }

    /// Unpacks a commit under `bench/target`, where later runs find its build.
    ///
    /// @param version the directory of a checkout, or a commit of the repository `home`
    static Checkout of(Launcher launcher, Path home, String version) throws IOException {
        if (isDirectory(version)) return at(launcher, Path.of(version).toRealPath());
        var commit = launcher.run(commitQuery(home, version)).strip();
        var commits = Files.createDirectories(home.resolve("bench/target/commits"));
        var directory = commits.resolve(commit);
        if (!Files.exists(directory)) {
            var archive = launcher.newDirectory().resolve("commit.tar");
            var unpacked = Files.createTempDirectory(commits, "unpacking-");
            launcher.run("git", "-C", home, "archive", "-o", archive, commit);
            launcher.run("tar", "-C", unpacked, "-xf", archive);
            Files.move(unpacked, directory);
            System.err.println("building " + commit);
        }
        return new Checkout(commit, directory);
    }

    /// Tells whether [#of] accepts this version.
    static boolean exists(Path home, String version) throws IOException {
        return isDirectory(version) || new ProcessBuilder(commitQuery(home, version)).start()
                .onExit().join().exitValue() == 0;
    }

    private static boolean isDirectory(String version) {
        return Files.isExecutable(Path.of(version, "bell"));
    }

    private static List<String> commitQuery(Path home, String version) {
        return List.of("git", "-C", home.toString(), "rev-parse", "--verify", "--quiet",
                "--short=8", "--end-of-options", version + "^{commit}");
    }
}
