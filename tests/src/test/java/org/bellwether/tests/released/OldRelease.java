package org.bellwether.tests.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.BellProgram;

/// The program of a release, compiled from the history of this repository against today's libraries.
final class OldRelease {
    static final String FIRST = "0092221";
    static final String VERSION_0_1_0 = "26c71001";
    /// A release may lack some of them.
    private static final List<String> MODULES = List.of("api", "lua", "core", "storage-rocksdb",
            "server", "simulation", "cli");

    private final Path classes;

    private OldRelease(Path classes) {
        this.classes = classes;
    }

    /// Compiles the program into an empty folder. Skips the test if the checkout lacks the commit.
    static OldRelease compile(String commit, Path into) throws IOException, InterruptedException {
        var archive = into.resolve("sources.zip");
        var git = new ProcessBuilder("git", "-C", "..", "archive", "--output",
                archive.toString(), commit).inheritIO().start();
        assumeTrue(git.waitFor() == 0, "this checkout lacks commit " + commit);
        var classes = into.resolve("classes");
        var args = new ArrayList<>(List.of("-proc:none", "-nowarn", "-encoding", "UTF-8", "-cp",
                libraries(), "-d", classes.toString()));
        try (var zip = FileSystems.newFileSystem(archive)) {
            for (var module : MODULES) {
                args.addAll(copy(zip.getPath(module, "src/main/java"), into.resolve("sources")));
                copy(zip.getPath(module, "src/main/resources"), classes);
            }
        }
        args.removeIf(file -> file.endsWith("package-info.java"));
        var said = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler().run(null, said, said,
                args.toArray(String[]::new));
        assertEquals(0, code, () -> said.toString(UTF_8));
        return new OldRelease(classes);
    }

    /// Returns the names of the copies.
    private static List<String> copy(Path from, Path to) throws IOException {
        var copies = new ArrayList<String>();
        if (!Files.exists(from)) return copies;
        try (var all = Files.walk(from)) {
            for (var file : all.filter(Files::isRegularFile).toList()) {
                var copy = to.resolve(from.relativize(file).toString());
                Files.createDirectories(copy.getParent());
                copies.add(Files.copy(file, copy).toString());
            }
        }
        return copies;
    }

    /// Returns the class path of this test without the modules of today's program.
    private static String libraries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> entry.endsWith(".jar") && !isModule(entry))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static boolean isModule(String jar) {
        return jar.substring(jar.lastIndexOf(File.separatorChar) + 1).startsWith("bellwether-");
    }

    BellProcess start(String... args) {
        return BellProcess.startAs(List.of(BellProgram.JAVA, "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC", "-Xmx256m", "-Dbellwether.password.rounds=1000",
                "--enable-native-access=ALL-UNNAMED", "-cp",
                classes + File.pathSeparator + libraries(), BellProgram.MAIN_CLASS), args);
    }
}
