package org.bellwether.tests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The sealed `Command` keeps some types in `api` that are not meant for applications. Their Javadoc
/// says so.
class InternalTypesTest {
    private static final Path API = Path.of("../api/src/main/java/org/bellwether/api");
    private static final int COUNT = 12;

    private static List<String> internalTypes() throws IOException {
        var names = new ArrayList<String>();
        try (var files = Files.newDirectoryStream(API)) {
            for (var file : files) {
                if (Files.readString(file).contains("/// **Internal:**"))
                    names.add(file.getFileName().toString().replace(".java", ""));
            }
        }
        return names;
    }

    @Test
    void apiGetsNoMoreOfThem() throws IOException {
        var types = internalTypes();
        assertEquals(COUNT, types.size(),
                "a new internal type belongs to another module: " + types);
    }

    @Test
    void theManualNamesNone() throws IOException {
        var words = List.of(Files.readString(Path.of("../docs/java.md")).split("\\W+", -1));
        assertEquals(List.of(), internalTypes().stream().filter(words::contains).toList());
    }
}
