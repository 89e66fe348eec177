package org.bellwether.tests.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.bellwether.api.Address;
import org.bellwether.cli.Typed;
import org.bellwether.testing.Await;
import org.bellwether.testing.SocketSetup;
import org.bellwether.transport.Ports;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// The program that test processes run: the classes of this build, prepared to start fast.
///
/// These processes live only for seconds, so their start matters most. They use only the quick compiler, an unpacked
/// native library of RocksDB, and a JVM cache of loaded classes. The first test that needs it trains the cache with a
/// node. The JVM caches only classes from jars, so each directory of classes is packed into one. It caches no class that was
/// compiled for Java 5, so those of picocli are converted; that saves a third of the processor time of a short command.
public final class BellProgram {
    public static final String MAIN_CLASS = "org.bellwether.cli.Bell";
    public static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java")
            .toString();

    private static final List<String> QUICK = List.of("-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC", "-Xmx256m", "--enable-native-access=ALL-UNNAMED",
            "-Dbellwether.password.rounds=1000", "-Dbellwether.test.checks=true",
            // Tests within one JVM cover the log of a fast disk.
            "-Dbellwether.test.lanes=true",
            // As in `./bell`. Otherwise Netty generates native calls and loads the Flight Recorder at every start.
            "--sun-misc-unsafe-memory-access=allow", "-Dio.netty.jfr.enabled=false",
            // Recorded profiles would make the JVM compile more than a short process needs.
            "-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTReplayTraining");
    /// On a busy machine, a JVM needs more than a minute to start without the cache, or to write it.
    private static final Duration CACHE_TIMEOUT = Duration.ofMinutes(10);
    /// `mvn verify` starts too few processes for the training to pay off. A JVM ignores a missing cache.
    private static final boolean USES_CACHE = Boolean.getBoolean("bellwether.test.aot");
    private static final String DIRECTORIES = "program-";
    private static final int CLASS_MAGIC = 0xCAFEBABE;
    /// The lower byte of the version in a class file.
    private static final int VERSION_AT = 7;

    /// Prepared when first used.
    private static final class Default {
        private static final BellProgram PROGRAM = make("aot", List.of());
    }

    /// Linked classes save a third of the start time, but a JVM with a debugger cannot use them.
    private static final class ForDebugger {
        private static final BellProgram PROGRAM = make("aot-unlinked",
                List.of("-XX:-AOTClassLinking"));
    }

    private final Path directory;
    private final Path cache;

    /// @param directory contains the jars, the native library and the cache
    private BellProgram(Path directory, String cache) {
        this.directory = directory;
        this.cache = directory.resolve(cache);
    }

    /// Returns the JVM options and the main class.
    static List<String> words(List<String> options) {
        boolean debugged = options.stream().anyMatch(option -> option.startsWith("-agentlib:jdwp"));
        var made = debugged ? ForDebugger.PROGRAM : Default.PROGRAM;
        var words = new ArrayList<>(made.flags());
        words.addAll(options);
        words.addAll(made.program());
        return words;
    }

    /// Returns the command that a shell script runs in place of `bell`.
    public static String inShell() {
        return Stream.concat(Stream.of(JAVA), words(List.of()).stream())
                .map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }

    /// Returns the JVM options for nodes of `bell dev`. It reads them from an environment variable, separated by blanks.
    static String flagsOfNodes() {
        return Default.PROGRAM.flags().stream().filter(flag -> !flag.contains(" "))
                .collect(Collectors.joining(" "));
    }

    private List<String> flags() {
        return Stream.of(QUICK, SocketSetup.jvmFlags(),
                List.of("-Djava.library.path=" + directory, "-XX:AOTCache=" + cache,
                        // No warning at every start if the cache belongs to another JVM.
                        "-Xlog:aot=off", "-Xlog:cds=off"))
                .flatMap(List::stream).toList();
    }

    private List<String> program() {
        var path = entries().stream().map(entry -> jar(entry).toString())
                .collect(Collectors.joining(File.pathSeparator));
        return List.of("-cp", path, MAIN_CLASS);
    }

    /// Returns the class path without the test classes.
    private static List<Path> entries() {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                // An empty entry means the current directory, which holds the jars that are made here.
                .filter(entry -> !entry.isEmpty()).map(entry -> Path.of(entry).toAbsolutePath())
                .filter(entry -> !entry.endsWith("test-classes") && Files.exists(entry)).toList();
    }

    private Path jar(Path entry) {
        return isPacked(entry) ? directory.resolve(entries().indexOf(entry) + ".jar") : entry;
    }

    private static boolean isPacked(Path entry) {
        return Files.isDirectory(entry) || isPicocli(entry);
    }

    private static boolean isPicocli(Path entry) {
        return entry.getFileName().toString().startsWith("picocli-");
    }

    /// @param how options for the JVM that creates the cache
    private static BellProgram make(String cache, List<String> how) {
        var target = Path.of("target").toAbsolutePath();
        try {
            Files.createDirectories(target);
            // Several test processes may start at the same time.
            try (var lock = FileChannel.open(target.resolve(DIRECTORIES + "lock"),
                    StandardOpenOption.CREATE, StandardOpenOption.WRITE); var _ = lock.lock()) {
                var directory = target.resolve(DIRECTORIES + Long.toHexString(fingerprint()));
                var made = new BellProgram(directory, cache);
                if (!Files.exists(directory)) {
                    deleteOld(target);
                    made.unpack();
                }
                if (USES_CACHE && !Files.exists(made.cache)) made.train(how);
                return made;
            }
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    /// The JVM may not detect that the cache is of older classes, and would run them.
    private static long fingerprint() throws IOException {
        var sum = new CRC32();
        for (var entry : entries()) {
            sum.update((entry + (isPacked(entry) ? " packed " : " ")
                    + Files.getLastModifiedTime(entry)).getBytes(UTF_8));
            if (Files.isDirectory(entry)) {
                for (var file : files(entry))
                    sum.update(Files.readAllBytes(file));
            }
        }
        return sum.getValue();
    }

    private static List<Path> files(Path directory) throws IOException {
        try (var all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /// Creates the directory atomically, with a rename.
    private void unpack() throws IOException {
        var unfinished = new BellProgram(
                directory.resolveSibling(directory.getFileName() + ".new"), "none");
        Files.createDirectories(unfinished.directory);
        for (var entry : entries()) {
            if (isPicocli(entry)) {
                try (var old = FileSystems.newFileSystem(entry)) {
                    pack(old.getPath("/"), unfinished.jar(entry));
                }
            } else if (isPacked(entry)) {
                pack(entry, unfinished.jar(entry));
            }
        }
        var library = Environment.getJniLibraryFileName("rocksdb");
        try (var in = requireNonNull(RocksDB.class.getResourceAsStream("/" + library))) {
            Files.copy(in, unfinished.directory.resolve(library));
        }
        Files.move(unfinished.directory, directory, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void pack(Path classes, Path jar) throws IOException {
        try (var out = new JarOutputStream(Files.newOutputStream(jar))) {
            for (var file : files(classes)) {
                out.putNextEntry(new JarEntry(classes.relativize(file).toString()
                        .replace(File.separatorChar, '/')));
                out.write(convert(Files.readAllBytes(file)));
                out.closeEntry();
            }
        }
    }

    /// Gives a class of Java 5 the stack maps that later versions need. Returns every other file as it is.
    private static byte[] convert(byte[] file) {
        boolean isOld = file.length > VERSION_AT && ByteBuffer.wrap(file).getInt() == CLASS_MAGIC
                && file[VERSION_AT] < ClassFile.JAVA_6_VERSION;
        if (!isOld) return file;
        // Unchanged methods would be copied with their old stack maps, of which there are none.
        var format = ClassFile.of(ClassFile.ConstantPoolSharingOption.NEW_POOL,
                ClassFile.StackMapsOption.GENERATE_STACK_MAPS);
        return format.transformClass(format.parse(file), ClassTransform
                .transformingMethodBodies(CodeBuilder::with).andThen((converted, element) -> {
                    if (element instanceof ClassFileVersion)
                        converted.withVersion(ClassFile.JAVA_8_VERSION, 0);
                    else
                        converted.with(element);
                }));
    }

    private static void deleteOld(Path target) throws IOException {
        try (var all = Files.list(target)) {
            for (var directory : all.filter(Files::isDirectory).filter(
                    each -> each.getFileName().toString().startsWith(DIRECTORIES)).toList())
                delete(directory);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (var all = Files.walk(directory)) {
            for (var each : all.sorted(Comparator.reverseOrder()).toList())
                Files.delete(each);
        }
    }

    /// Creates the cache from a node that joins a cluster and then leads it: it uses the classes of a client, a replica and
    /// a leader.
    private void train(List<String> how) throws IOException {
        var dir = Files.createTempDirectory("bell-training");
        int port = Ports.row(5);
        try (var first = trainee(List.of(), dir, "first", port, "--new")) {
            first.awaitLineWithin(CACHE_TIMEOUT, "serving");
            var made = dir.resolve("aot");
            var options = Stream.concat(Stream.of("-XX:AOTCacheOutput=" + made), how.stream())
                    .toList();
            var resp = new Address("127.0.0.1", port + 4);
            try (var second = trainee(options, dir, "second", port + 2, "--join",
                    "127.0.0.1:" + port, "--resp", resp.toString())) {
                second.awaitLineWithin(CACHE_TIMEOUT, "n2 has caught up");
                sendRequests(resp);
                Await.until("n2 to lead", () -> Typed.run("transfer", "n2", "--node",
                        "127.0.0.1:" + port).contains("n2 leads"));
                sendRequests(resp);
                second.signal("TERM");
                second.awaitExitWithin(CACHE_TIMEOUT);
                if (!Files.exists(made))
                    throw new AssertionError("no cache was made:\n" + second.text());
            }
            // Copied, then renamed, so that the cache is complete or absent.
            var whole = Files.copy(made, directory.resolve(cache.getFileName() + ".new"),
                    StandardCopyOption.REPLACE_EXISTING);
            Files.move(whole, cache, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            delete(dir);
        }
    }

    /// Makes the node load the classes for Redis clients, whatever it replies. Without Lua in the cache, a leader on a busy
    /// machine loads it for longer than an election timeout.
    private static void sendRequests(Address resp) throws IOException {
        try (var socket = new Socket(resp.host(), resp.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write("""
                    HELLO 3
                    SET a 1
                    GET a
                    EVAL "return 1" 0
                    EVAL_RO "if redis.call('get', KEYS[1]) == ARGV[1] then return 1 end" 1 a 1
                    HSET h a 1
                    HGET h a
                    INFO
                    QUIT
                    """.getBytes(UTF_8));
            socket.getInputStream().transferTo(OutputStream.nullOutputStream());
        }
    }

    private BellProcess trainee(List<String> options, Path dir, String name, int port,
            String... how) {
        var words = Stream.of(List.of(JAVA), QUICK, options, program()).flatMap(List::stream)
                .toList();
        var args = Stream.concat(Stream.of("serve", "--dir", dir.resolve(name).toString(), "--http",
                "127.0.0.1:" + port, "--peer", "127.0.0.1:" + (port + 1)), Stream.of(how));
        return BellProcess.startAs(words, args.toArray(String[]::new));
    }
}
