package org.bellwether.tests.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The modules that the parent POM lists.
final class MavenModules {
    private static final Path ROOT = Path.of("..");
    private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

    private MavenModules() {}

    /// Returns this directory of each module that has it.
    static List<Path> directories(String name) throws IOException {
        return MODULE.matcher(Files.readString(ROOT.resolve("pom.xml"))).results()
                .map(module -> ROOT.resolve(module.group(1)).resolve(name))
                .filter(Files::isDirectory).toList();
    }
}
