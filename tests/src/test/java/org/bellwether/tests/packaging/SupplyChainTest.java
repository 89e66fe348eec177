package org.bellwether.tests.packaging;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathFactory;
import org.bellwether.frontend.json.JsonValues;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.w3c.dom.NodeList;

/// Builds copies of the sources, and checks that the sources alone determine `bell.jar`, and that its libraries are
/// the recorded ones.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SupplyChainTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path REPOSITORY = Path.of(System.getProperty("maven.repo.local", ""));
    private static final Path JAR = Path.of("program/cli/target/bell.jar");
    private static final String OUR_GROUP = "org.bellwether";
    private static final Set<String> NO_SOURCES = Set.of(".git", "target", "data");
    private static final Pattern PACKAGE_URL = Pattern
            .compile("pkg:maven/(.+)/(.+)@(.+)\\?(?:classifier=(.+)&)?type=jar");
    /// Entries that the build merges from several jars.
    private static final Pattern MERGED = Pattern
            .compile("META-INF/(MANIFEST\\.MF|NOTICE|services/.*)");
    private static final Pattern EXACT_VERSION = Pattern.compile("v?\\d[\\w.-]*(?<!SNAPSHOT)");
    /// Maven runs these plugins without being asked, in a version that depends on its own.
    private static final List<String> DEFAULT_PLUGINS = List.of("clean", "resources", "compiler",
            "surefire", "jar", "install", "deploy");

    /// @param group its Maven group ID
    /// @param file  its jar, relative to a Maven repository
    private record Library(String group, String file) {}

    private Path built = ROOT;

    @BeforeAll
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void buildOnce(@TempDir Path dir) throws Exception {
        built = build(dir.resolve("first"), "022", "UTC");
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void twoCleanBuildsGiveTheSameJar(@TempDir Path dir) throws Exception {
        var other = build(dir.resolve("another/folder"), "077", "Asia/Tokyo").resolve(JAR);
        var differing = entries(other);
        differing.removeAll(entries(built.resolve(JAR)));
        assertEquals(Set.of(), differing);
        assertEquals(sha256(built.resolve(JAR)), sha256(other));
    }

    @Test
    void sbomListsExactlyTheLibrariesInTheJar() throws Exception {
        var all = entries(built.resolve(JAR));
        var unexplained = new TreeSet<>(all);
        for (var library : libraries()) {
            var own = entries(REPOSITORY.resolve(library.file()));
            assertTrue(own.stream().anyMatch(all::contains), library + " is not in the jar");
            unexplained.removeAll(own);
        }
        for (var module : values(built.resolve("pom.xml"), "/project/modules/module")) {
            var classes = built.resolve(module).resolve("target/classes");
            unexplained.removeIf(entry -> Files.exists(classes.resolve(nameOf(entry))));
        }
        unexplained.removeIf(entry -> MERGED.matcher(nameOf(entry)).matches());
        assertEquals(Set.of(), unexplained);
    }

    @Test
    void librariesHaveTheRecordedChecksums() throws Exception {
        var lines = new ArrayList<String>();
        for (var file : libraries().stream().map(Library::file).sorted().toList())
            lines.add(sha256(REPOSITORY.resolve(file)) + "  " + file);
        var found = Files.write(
                Files.createDirectories(ROOT.resolve("program/cli/target"))
                        .resolve("libraries.sha256"),
                lines);
        assertEquals(Files.readAllLines(ROOT.resolve("packaging/libraries.sha256")), lines,
                "if you have changed a library, copy " + found + " to packaging/");
    }

    @Test
    void everyLibraryHasALicenceNotice() throws Exception {
        var notices = Files.readString(ROOT.resolve("packaging/third-party.txt"));
        for (var library : libraries())
            assertTrue(notices.contains("[" + library.group() + "]"), library::toString);
    }

    @Test
    void allVersionsArePinned() throws Exception {
        var parent = ROOT.resolve("pom.xml");
        var managed = values(parent, "/project/build/pluginManagement//plugin[version]/artifactId");
        for (var plugin : DEFAULT_PLUGINS)
            assertTrue(managed.contains("maven-" + plugin + "-plugin"), plugin);
        var inherited = new HashSet<>(managed);
        inherited.addAll(values(parent, "/project/build/plugins/plugin[version]/artifactId"));
        var poms = new ArrayList<>(List.of(parent, ROOT.resolve("examples/embedded/pom.xml"),
                ROOT.resolve("examples/accounts/pom.xml")));
        for (var module : values(parent, "/project/modules/module"))
            poms.add(ROOT.resolve(module).resolve("pom.xml"));
        for (var pom : poms) {
            for (var plugin : values(pom, "//plugin[not(version)]/artifactId"))
                assertTrue(inherited.contains(plugin), pom + ": " + plugin + " has no version");
            // Maven itself refuses a dependency without a version.
            for (var version : values(pom, "//*[artifactId]/version")) {
                assertTrue(EXACT_VERSION.matcher(resolve(version, pom)).matches(),
                        pom + ": " + version);
            }
        }
    }

    /// Replaces a property by its value.
    private static String resolve(String version, Path pom) throws Exception {
        if (!version.startsWith("${")) return version;
        var name = version.substring(2, version.length() - 1).replace("project.version",
                "revision");
        var own = values(pom, "/project/properties/" + name);
        return (own.isEmpty()
                ? values(ROOT.resolve("pom.xml"), "/project/properties/" + name)
                : own).getFirst();
    }

    private static List<String> values(Path pom, String path) throws Exception {
        var document = DocumentBuilderFactory.newInstance().newDocumentBuilder()
                .parse(pom.toFile());
        var nodes = (NodeList) XPathFactory.newInstance().newXPath().evaluate(path, document,
                XPathConstants.NODESET);
        var values = new ArrayList<String>();
        for (int i = 0; i < nodes.getLength(); i++)
            values.add(nodes.item(i).getTextContent());
        return values;
    }

    /// Returns the components of the SBOM that are not our own modules.
    private List<Library> libraries() throws IOException {
        var sbom = JsonValues
                .parseObject(Files.readAllBytes(built.resolve("program/cli/target/sbom.json")));
        var libraries = new ArrayList<Library>();
        for (var component : (List<?>) requireNonNull(sbom.get("components"))) {
            var url = PACKAGE_URL.matcher(String.valueOf(((Map<?, ?>) component).get("purl")));
            assertTrue(url.matches(), component::toString);
            if (url.group(1).equals(OUR_GROUP)) continue;
            libraries.add(new Library(url.group(1),
                    "%1$s/%2$s/%3$s/%2$s-%3$s%4$s.jar".formatted(url.group(1).replace('.', '/'),
                            url.group(2), url.group(3),
                            url.group(4) == null ? "" : "-" + url.group(4))));
        }
        assertFalse(libraries.isEmpty());
        return libraries;
    }

    /// Returns the name and the checksum of each file in a jar.
    private static Set<String> entries(Path jar) throws IOException {
        var entries = new TreeSet<String>();
        try (var zip = new ZipFile(jar.toFile())) {
            zip.stream().filter(entry -> !entry.isDirectory())
                    .forEach(entry -> entries.add(entry.getName() + " " + entry.getCrc()));
        }
        return entries;
    }

    private static String nameOf(String entry) {
        return entry.substring(0, entry.lastIndexOf(' '));
    }

    private static String sha256(Path file) throws Exception {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)));
    }

    /// Builds as `./bell` does. The SBOM's plugin does not run offline.
    private static Path build(Path place, String umask, String timeZone) throws Exception {
        copySources(place);
        var builder = new ProcessBuilder("sh", "-c", "umask " + umask + " && exec \"$@\"", "sh",
                "mvn", "-q", "-B", "-Dmaven.repo.local=" + REPOSITORY, "-Dmaven.test.skip=true",
                "-pl", "program/cli", "-am",
                "package").directory(place.toFile());
        builder.environment().put("TZ", timeZone);
        var output = place.resolveSibling("build.log");
        var process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            int exit = process.waitFor();
            assertEquals(0, exit, Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
        return place;
    }

    private static void copySources(Path to) throws IOException {
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path place, BasicFileAttributes attributes)
                    throws IOException {
                if (!isSource(place)) return FileVisitResult.SKIP_SUBTREE;
                Files.createDirectories(to.resolve(ROOT.relativize(place)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                    throws IOException {
                if (attributes.isRegularFile() && isSource(file))
                    Files.copy(file, to.resolve(ROOT.relativize(file)));
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private static boolean isSource(Path path) {
        return path.equals(ROOT) || !NO_SOURCES.contains(path.getFileName().toString());
    }
}
