package org.bellwether.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.javascript.jscomp.BlackHoleErrorManager;
import com.google.javascript.jscomp.CheckLevel;
import com.google.javascript.jscomp.CommandLineRunner;
import com.google.javascript.jscomp.Compiler;
import com.google.javascript.jscomp.CompilerOptions;
import com.google.javascript.jscomp.DependencyOptions;
import com.google.javascript.jscomp.DiagnosticGroups;
import com.google.javascript.jscomp.SourceFile;
import com.google.javascript.jscomp.WarningLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The scripts run as they are written. Their types are in comments, which the Closure Compiler checks.
class ScriptTypesTest {
    private static final Path FILES = Path.of("src/main/resources/console");

    /// One script with a mistake shows that the check can fail.
    @Test
    void theScriptsHaveTheirTypes() throws IOException {
        var scripts = new ArrayList<>(List.of(SourceFile.fromCode(FILES + "/mistake.js",
                "import {size} from './format.js'; size('large');")));
        try (var files = Files.list(FILES)) {
            files.map(Path::toString).filter(name -> name.endsWith(".js")).sorted()
                    .forEach(name -> scripts.add(SourceFile.fromFile(name)));
        }
        var known = new ArrayList<>(
                CommandLineRunner.getBuiltinExterns(CompilerOptions.Environment.BROWSER));
        known.add(SourceFile.fromFile("src/test/resources/libraries.js"));
        var options = new CompilerOptions();
        WarningLevel.VERBOSE.setOptionsForWarningLevel(options);
        options.setChecksOnly(true);
        options.setLanguage(CompilerOptions.LanguageMode.ECMASCRIPT_NEXT);
        options.setDependencyOptions(DependencyOptions.sortOnly());
        options.setWarningLevel(DiagnosticGroups.STRICT_CHECK_TYPES, CheckLevel.WARNING);
        options.setWarningLevel(DiagnosticGroups.UNUSED_LOCAL_VARIABLE, CheckLevel.WARNING);

        var result = new Compiler(new BlackHoleErrorManager()).compile(known, scripts, options);

        var faults = Stream.concat(result.errors.stream(), result.warnings.stream())
                .map(Object::toString).toList();
        assertEquals("", String.join("\n",
                faults.stream().filter(fault -> !fault.contains("mistake.js")).toList()));
        assertTrue(faults.stream().anyMatch(fault -> fault.contains("JSC_TYPE_MISMATCH")));
    }

    @Test
    void eachLibraryIsInItsJar() throws IOException {
        var libraries = new Properties();
        try (var in = getClass().getResourceAsStream("/console/libraries.properties")) {
            libraries.load(in);
        }
        assertEquals(5, libraries.size());
        libraries.values().forEach(path -> assertNotNull(getClass().getResource("/" + path),
                path::toString));
    }
}
