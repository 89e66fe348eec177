package org.bellwether.tests.released;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/// The class files of one package. Maven runs these tests on jars, an editor on directories.
final class PackageClasses {
    private PackageClasses() {}

    /// Returns the bytes of each class in the package of this one, by simple name.
    static SortedMap<String, byte[]> beside(Class<?> member)
            throws IOException, URISyntaxException {
        var home = Path.of(
                member.getProtectionDomain().getCodeSource().getLocation().toURI());
        var directory = member.getPackageName().replace('.', '/');
        if (Files.isDirectory(home)) return read(home.resolve(directory));
        try (var jar = FileSystems.newFileSystem(home)) {
            return read(jar.getPath(directory));
        }
    }

    private static SortedMap<String, byte[]> read(Path directory) throws IOException {
        var classes = new TreeMap<String, byte[]>();
        try (var files = Files.newDirectoryStream(directory, "*.class")) {
            for (var file : files) {
                var name = file.getFileName().toString().replace(".class", "");
                if (!name.equals("package-info")) classes.put(name, Files.readAllBytes(file));
            }
        }
        return classes;
    }
}
