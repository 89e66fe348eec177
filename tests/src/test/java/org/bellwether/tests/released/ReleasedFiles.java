package org.bellwether.tests.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipInputStream;

/// The files that the scripts in `src/test/released` have stored with each release.
final class ReleasedFiles {
    private static final Path DATA = Path.of("src/test/resources/released/data");

    private ReleasedFiles() {}

    /// @param name of the ZIP file, without its extension
    static void unzip(OldRelease release, String name, Path into) throws IOException {
        var archive = DATA.resolve(release.commit, name + ".zip");
        try (var zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                var file = into.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? file : file.getParent());
                if (!entry.isDirectory()) Files.copy(zip, file);
            }
        }
    }
}
