package org.bellwether.tests.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.bellwether.tests.architecture.ProductClasses.OURS;
import static org.bellwether.tests.architecture.ProductClasses.ROOT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall.Predicates;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.PackageMatcher;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.bellwether.frontend.connections.RateLimitedLogger;
import org.bellwether.storage.RowStorage;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks the layers of the product, and the rules that keep its core pure, on the compiled classes.
class ArchitectureTest {
    private static final Pattern OUR_IMPORT = Pattern
            .compile("(?m)^import (?:static )?(org\\.bellwether[a-z.]*)\\.[A-Z]");

    private static final Pattern LIBRARY_NAME = Pattern.compile("(?i:sidekiq|celery|kombu|huey"
            + "|resque|dramatiq|bullmq|laravel|symfony|bee-?queue)|Rq[A-Z]|\\b(?:RQ|rq|bull:|bq:)\\b");
    private static final Pattern MAY_NAME_LIBRARIES = Pattern
            .compile("^\\.\\./(state/jobs|simulation|bench)/|/demo/");
    /// A text block or a string. It is a message if it has several words.
    private static final Pattern MESSAGE = Pattern
            .compile("(?s)\"\"\".*?\"\"\"|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

    private static final String SLF4J = "org.slf4j..";
    private static final String HASH4J = "com.dynatrace.hash4j..";
    private static final String NETTY = "io.netty..";
    /// Passwords, certificates and TLS of the JDK.
    private static final String JAVAX = "javax..";
    private static final String MANAGEMENT = "com.sun.management..";

    /// From the bottom to the top. All may use `api`, `basics` and the packages `java..`, except that
    /// the first three use nothing of ours.
    static final List<Layer> LAYERS = List.of(
            layer("api"),
            layer("lua"),
            layer("disk").libraries(SLF4J),
            layer("basics").of("fields", "jobs", "contract..", "memory", "text"),
            layer("client").libraries(JAVAX),
            layer("raft"),
            layer("log").uses("disk", "raft").libraries(SLF4J),
            layer("storage").of("storage").uses("disk"),
            layer("rocksdb").of("storage.rocksdb").uses("disk", "storage")
                    .libraries("org.rocksdb.."),
            layer("machine").uses("storage"),
            layer("redis").uses("storage", "machine").libraries(HASH4J),
            layer("transport").uses("raft", "storage").libraries(SLF4J),
            layer("node").uses("disk", "raft", "log", "storage", "machine", "transport")
                    .libraries(SLF4J),
            layer("queues").uses("raft", "storage", "machine", "transport", "node")
                    .libraries(SLF4J),
            layer("importing").of("transfer.resp", "transfer.importing..").uses("machine", "redis")
                    .libraries(JAVAX, HASH4J),
            layer("backups").of("transfer.exporting", "transfer.backups..")
                    .uses("disk", "raft", "log", "storage", "machine", "redis", "node", "importing")
                    .libraries(JAVAX, SLF4J, "software.amazon.awssdk.."),
            layer("frontend").uses("client", "disk", "redis").libraries(JAVAX, MANAGEMENT,
                    "jdk.net", SLF4J,
                    NETTY, "com.google.gson..", "org.bouncycastle.."),
            layer("http").uses("client", "redis", "importing", "backups", "frontend")
                    .libraries(NETTY),
            layer("resp").uses("lua", "redis", "importing", "backups", "frontend").libraries(SLF4J,
                    NETTY),
            layer("etcd").uses("client", "importing", "frontend").libraries(JAVAX, SLF4J, NETTY,
                    "com.google.protobuf.."),
            layer("server")
                    .uses("disk", "raft", "log", "storage", "rocksdb", "machine", "redis",
                            "transport", "node", "queues", "importing", "backups", "frontend",
                            "http", "resp")
                    .libraries(JAVAX, MANAGEMENT, "jdk.jfr..", SLF4J, NETTY, "io.micrometer..",
                            "io.prometheus..", "com.fasterxml.uuid.."),
            layer("embedded").uses("client", "frontend", "server").libraries(JAVAX),
            layer("simulation").uses("disk", "raft", "log", "storage", "machine", "redis",
                    "transport", "node", "queues", "frontend", "resp")
                    .libraries(NETTY, "picocli.."),
            layer("program").of("daemon..", "standin", "cli..")
                    .uses("client", "disk", "raft", "storage", "redis", "node", "importing",
                            "backups",
                            "frontend", "http", "resp", "etcd", "server")
                    .libraries(JAVAX, "com.sun.net.httpserver", SLF4J, "picocli..",
                            "ch.qos.logback.."));
    private static final List<String> SELF_CONTAINED = List.of("api", "lua", "disk");

    /// @param packages below `org.bellwether`; `..` includes the subpackages
    /// @param uses     names of lower layers
    record Layer(String name, List<String> packages, List<String> uses, List<String> libraries) {
        Layer of(String... own) {
            return new Layer(name, List.of(own), uses, libraries);
        }

        Layer uses(String... layers) {
            return new Layer(name, packages, List.of(layers), libraries);
        }

        Layer libraries(String... foreign) {
            return new Layer(name, packages, uses, List.of(foreign));
        }

        boolean contains(String packageName) {
            return packages.stream()
                    .anyMatch(own -> PackageMatcher.of(ROOT + "." + own).matches(packageName));
        }

        boolean mayUse(Layer other) {
            return other.equals(this) || uses.contains(other.name)
                    || List.of("api", "basics").contains(other.name)
                            && !SELF_CONTAINED.contains(name);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    /// Returns the layer of the package with this name and its subpackages.
    private static Layer layer(String name) {
        return new Layer(name, List.of(name + ".."), List.of(), List.of());
    }

    private static Layer layerOf(String packageName) {
        var layers = LAYERS.stream().filter(layer -> layer.contains(packageName)).toList();
        assertEquals(1, layers.size(), () -> packageName + " is in the layers " + layers);
        return layers.getFirst();
    }

    /// An importer that cannot read Java 25 finds no class, and every rule below would pass.
    @Test
    void classesAreImported() {
        assertTrue(OURS.size() > 100, "only " + OURS.size() + " classes");
        assertEquals(Set.copyOf(LAYERS),
                packages().stream().map(ArchitectureTest::layerOf).collect(Collectors.toSet()));
    }

    @Test
    void layersUseOnlyLowerOnes() {
        var lower = new ArrayList<String>();
        for (var layer : LAYERS) {
            assertTrue(lower.containsAll(layer.uses()), layer::name);
            lower.add(layer.name());
        }
    }

    @ParameterizedTest
    @FieldSource("LAYERS")
    void layerUsesOnlyWhatItMay(Layer layer) {
        var ours = packages().stream().filter(name -> layer.mayUse(layerOf(name)));
        var allowed = Stream.of(ours, layer.libraries().stream(),
                Stream.of("java..", "org.jspecify..")).flatMap(names -> names);
        classes().that(describe("are in " + layer, type -> layer.contains(type.getPackageName())))
                .should().onlyDependOnClassesThat(resideInAnyPackage(allowed.toArray(String[]::new))
                        .or(describe("are arrays of primitives",
                                type -> type.getBaseComponentType().isPrimitive())))
                .check(OURS);
    }

    @Test
    void raftAndMachineAreIndependent() {
        forbid("raft..", "machine..");
        forbid("machine..", "raft..");
    }

    @ParameterizedTest
    @ValueSource(strings = {"frontend..", "http..", "resp..", "etcd.."})
    void frontEndsUseNoPackageOfTheNode(String frontEnd) {
        forbid(frontEnd, "raft..", "log..", "transport..", "node..", "queues..", "machine..",
                "storage..");
    }

    /// Commands see a connection only through `resp.session`.
    @Test
    void onlyTheServerKnowsRedisConnections() {
        noClasses()
                .that(resideOutsideOfPackages(ROOT + ".resp", ROOT + ".resp.connection",
                        ROOT + ".simulation.."))
                .should().dependOnClassesThat().resideInAPackage(ROOT + ".resp.connection")
                .check(OURS);
    }

    private static void forbid(String user, String... used) {
        noClasses().that().resideInAPackage(ROOT + "." + user).should().dependOnClassesThat()
                .resideInAnyPackage(
                        Stream.of(used).map(name -> ROOT + "." + name).toArray(String[]::new))
                .check(OURS);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(OURS);
    }

    /// A reader must hold all classes of a cycle in mind at once. Nested classes count with their
    /// file.
    @ParameterizedTest
    @ValueSource(strings = {"resp.connection", "resp.session"})
    void noCycleHasMoreThanTenClasses(String name) {
        var reached = new TreeMap<String, Set<String>>();
        for (var type : OURS.that(resideInAnyPackage(ROOT + "." + name))) {
            var used = reached.computeIfAbsent(fileOf(type), _ -> new TreeSet<>());
            type.getDirectDependenciesFromSelf()
                    .forEach(each -> used.add(fileOf(each.getTargetClass())));
        }
        for (var via : reached.keySet()) {
            for (var used : reached.values())
                if (used.contains(via)) used.addAll(Set.copyOf(reached.get(via)));
        }
        reached.forEach((file, used) -> {
            var cycle = used.stream()
                    .filter(other -> reached.getOrDefault(other, Set.of()).contains(file)).toList();
            assertTrue(cycle.size() <= 10, cycle::toString);
        });
    }

    private static String fileOf(JavaClass type) {
        return type.getName().replaceAll("\\$.*", "");
    }

    /// `raft`, `machine`, `redis` and `jobs` are pure functions of their inputs: the same events give the
    /// same run in any JVM.
    @Test
    void pureModulesUseNoClockThreadRandomnessOrFile() {
        var pure = noClasses().that().resideInAnyPackage(ROOT + ".raft..", ROOT + ".machine..",
                ROOT + ".redis..", ROOT + ".jobs..");
        pure.should().dependOnClassesThat(resideInAnyPackage("java.util.concurrent..",
                "java.util.random..", "java.security..", "java.nio.file..", "java.nio.channels..",
                "java.net..", "java.util.logging..", "org.slf4j..")
                .and(named(java.security.MessageDigest.class).negate())
                .and(named(java.security.NoSuchAlgorithmException.class).negate())).check(OURS);
        pure.should().dependOnClassesThat(resideInAnyPackage("java.time..")
                .and(named(java.time.Duration.class).negate())).check(OURS);
        pure.should().dependOnClassesThat(named(java.util.Random.class, java.util.Timer.class,
                Thread.class, ThreadLocal.class, Runtime.class, ProcessHandle.class)).check(OURS);
        pure.should().dependOnClassesThat(resideInAnyPackage("java.io..")
                .and(named(java.io.Serializable.class).negate())).check(OURS);
        pure.should().callMethodWhere(describe("reads a clock or an identity",
                call -> call.getTargetOwner().isEquivalentTo(System.class)
                        && !call.getName().equals("arraycopy")))
                .check(OURS);
        pure.should().callMethodWhere(describe("uses randomness of its own",
                call -> call.getTargetOwner().isEquivalentTo(Math.class)
                        && call.getName().equals("random")
                        || call.getTargetOwner().isEquivalentTo(java.util.UUID.class)
                                && call.getName().equals("randomUUID")))
                .check(OURS);
    }

    /// The simulation runs these packages on its own clock, and a seed must repeat its run.
    @Test
    void connectionsTakeTimeAndRandomnessFromTheirNode() {
        var simulated = noClasses().that(resideInAnyPackage(ROOT + ".frontend.connections",
                ROOT + ".resp.connection", ROOT + ".resp.session", ROOT + ".resp.cluster",
                ROOT + ".resp.nodes", ROOT + ".resp.pubsub")
                .and(named(RateLimitedLogger.class).negate()));
        simulated.should().accessTargetWhere(describe("is the system's clock",
                access -> access.getTargetOwner().isEquivalentTo(System.class)
                        && access.getName().equals("nanoTime")))
                .check(OURS);
        noClasses().that().resideInAPackage(ROOT + ".resp.connection").should()
                .dependOnClassesThat(named(ThreadLocalRandom.class)).check(OURS);
    }

    /// The iteration order of immutable sets and maps differs between two runs of the same program.
    @Test
    void coreUsesNoSaltedIterationOrder() {
        noClasses().that()
                .resideInAnyPackage(ROOT + ".raft..", ROOT + ".machine..", ROOT + ".redis..",
                        ROOT + ".node..", ROOT + ".queues..", ROOT + ".log..", ROOT + ".storage")
                .should().callMethodWhere(describe("creates a collection with a salted order",
                        call -> (call.getTargetOwner().isEquivalentTo(Set.class)
                                || call.getTargetOwner().isEquivalentTo(java.util.Map.class))
                                && (call.getName().equals("of") || call.getName().equals("copyOf")
                                        || call.getName().equals("ofEntries"))))
                .orShould().dependOnClassesThat(named(java.util.IdentityHashMap.class))
                .check(OURS);
    }

    /// The simulation wraps the storage to observe its changes.
    @Test
    void onlyTheMachineChangesState() {
        noClasses()
                .that(resideOutsideOfPackages(ROOT + ".machine", ROOT + ".machine.keyspace",
                        ROOT + ".storage",
                        ROOT + ".simulation.."))
                .should().callMethodWhere(Predicates.target(describe("RowStorage.commit",
                        target -> target.getName().equals("commit")
                                && target.getOwner().isAssignableTo(RowStorage.class))))
                .check(OURS);
    }

    @Test
    void everyPackageIsNullMarked() throws ClassNotFoundException {
        for (var name : packages()) {
            var info = Class.forName(name + ".package-info");
            assertTrue(info.isAnnotationPresent(NullMarked.class), name + " is not null-marked");
        }
    }

    /// A name in a stack trace, a search or a review must lead to one file. Tests count too.
    @Test
    void noTwoSourceFilesHaveTheSameName() throws IOException {
        var byName = MavenModules.sourceFiles("src").stream()
                .collect(Collectors.groupingBy(Path::getFileName));
        assertEquals(List.of(), byName.values().stream().filter(same -> same.size() > 1).toList());
    }

    /// A rule for one library belongs into its class, where the library's next release is checked
    /// against it. Messages may name a library, and the demo, the benchmark and the simulation play one.
    @Test
    void onlyTheModuleJobsNamesALibrary() throws IOException {
        var found = new TreeSet<String>();
        for (var file : MavenModules.sourceFiles("src/main")) {
            if (MAY_NAME_LIBRARIES.matcher(file.toString()).find()) continue;
            var code = MESSAGE.matcher(Files.readString(file)).replaceAll(
                    text -> text.group().contains(" ")
                            ? ""
                            : Matcher.quoteReplacement(text.group()));
            LIBRARY_NAME.matcher(code).results()
                    .forEach(name -> found.add(file.getFileName() + " names " + name.group()));
        }
        assertEquals(Set.of(), found);
    }

    /// The compiler copies constants into the classes that use them, so only the sources show these dependencies.
    @Test
    void importsFollowTheLayers() throws IOException {
        var forbidden = new TreeSet<String>();
        for (var file : MavenModules.sourceFiles("src/main")) {
            // Benchmarks are no part of the product, and wire its parts by themselves.
            if (file.startsWith(Path.of("..", "bench"))) continue;
            var source = Files.readString(file);
            var layer = layerOf(
                    source.substring(source.indexOf("package " + ROOT)).split("[ ;]", 3)[1]);
            OUR_IMPORT.matcher(source).results().map(found -> found.group(1))
                    .filter(used -> !layer.mayUse(layerOf(used)))
                    .forEach(used -> forbidden.add(file.getFileName() + " imports " + used));
        }
        assertEquals(Set.of(), forbidden);
    }

    private static Set<String> packages() {
        var packages = new TreeSet<String>();
        for (var each : OURS) {
            packages.add(each.getPackageName());
        }
        return packages;
    }

    private static DescribedPredicate<JavaClass> named(Class<?>... types) {
        var names = Arrays.stream(types).map(Class::getName).toList();
        return describe("are one of " + names, type -> names.contains(type.getName()));
    }
}
