package org.bellwether.tests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A long test runs only in its part, so one without a line in `.ci/parts` would never run. This
/// reads the sources, because the tests of other modules are not on the class path.
class PartsTest {
    private static final Path ROOT = Path.of("..");
    private static final Pattern LONG_TAG = Pattern.compile("Tag\\(\"long\"\\)");
    private static final Pattern SUPERTYPE = Pattern.compile(" extends\\s+(\\w+)");

    /// @param name without `org.bellwether.`
    /// @param supertypes also those of nested classes
    private record Source(String name, boolean isTagged, List<String> supertypes) {
        boolean isRunByMaven() {
            return name.endsWith("Test") || name.endsWith("IT");
        }

        boolean isIn(String packageOrClass) {
            return isRunByMaven() && (name + ".").startsWith(packageOrClass + ".");
        }
    }

    private final List<Source> sources = new ArrayList<>();
    private final List<String> listed = new ArrayList<>();

    @BeforeEach
    void read() throws IOException {
        for (var directory : MavenModules.directories("src/test/java/org/bellwether"))
            readSources(directory);
        for (var line : Files.readAllLines(ROOT.resolve(".ci/parts"))) {
            if (line.isBlank() || line.startsWith("#")) continue;
            var words = List.of(line.strip().split(" +", -1));
            assertTrue(Set.of("tests", "debian", "conda").contains(words.get(1)), line);
            if (words.get(1).equals("tests")) listed.addAll(words.subList(2, words.size()));
        }
    }

    private void readSources(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (var file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
                var text = Files.readString(file);
                sources.add(new Source(
                        directory.relativize(file).toString().replace(".java", "").replace('/',
                                '.'),
                        LONG_TAG.matcher(text).find(),
                        SUPERTYPE.matcher(text).results().map(found -> found.group(1)).toList()));
            }
        }
    }

    @Test
    void everyLongTestHasAPart() {
        var tagged = sources.stream().filter(Source::isTagged).toList();
        assertTrue(tagged.size() > 50, "only " + tagged);
        assertEquals(List.of(), tagged.stream().flatMap(this::classesThatRun)
                .filter(source -> listed.stream().noneMatch(source::isIn)).map(Source::name)
                .toList(),
                "add these to .ci/parts; their names must end in Test or IT");
    }

    @Test
    void everyNameInTheTableHasTests() {
        assertEquals(List.of(), listed.stream()
                .filter(name -> sources.stream().noneMatch(source -> source.isIn(name))).toList());
    }

    /// Returns the classes that Maven must start for the tests of this file.
    private Stream<Source> classesThatRun(Source source) {
        var simpleName = source.name().substring(source.name().lastIndexOf('.') + 1);
        var subclasses = sources.stream()
                .filter(other -> !other.equals(source) && other.supertypes().contains(simpleName))
                .toList();
        var inheriting = subclasses.stream().flatMap(this::classesThatRun);
        return source.isRunByMaven() || subclasses.isEmpty()
                ? Stream.concat(Stream.of(source), inheriting)
                : inheriting;
    }
}
