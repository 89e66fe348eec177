package org.bellwether.lua;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares generated programs with the program `lua5.1`, where it is installed.
@Tag("integration")
class ReferenceLuaTest {
    private static void compare(List<String> programs, Path directory) throws Exception {
        assumeTrue(LuaTestHost.isInstalled("lua5.1"), "lua5.1 is not installed");
        Path file = Files.writeString(directory.resolve("programs.lua"),
                LuaTestHost.batch(programs) + "io.write(results)", ISO_8859_1);
        Process lua = new ProcessBuilder("lua5.1", file.toString()).redirectErrorStream(true)
                .start();
        try (InputStream output = lua.getInputStream()) {
            new LuaTestHost().compare(programs, new String(output.readAllBytes(), ISO_8859_1));
        } finally {
            lua.destroy();
        }
    }

    @Test
    void programsGiveTheSameOutput(@TempDir Path directory) throws Exception {
        var grammar = new TextGrammar(LuaTestHost.seededRandom("programs"), LuaGrammars.LANGUAGE);
        compare(grammar.generate(LuaGrammars.PROGRAM, LuaTestHost.PROGRAMS), directory);
    }

    @Test
    void libraryCallsGiveTheSameResults(@TempDir Path directory) throws Exception {
        var grammar = new TextGrammar(LuaTestHost.seededRandom("library calls"),
                LuaGrammars.STANDARD_CALLS);
        compare(grammar.generate(LuaGrammars.CALL_PROGRAM, 10 * LuaTestHost.PROGRAMS), directory);
    }

    @Test
    void corruptSourceGivesTheSameSyntaxError(@TempDir Path directory) throws Exception {
        Random random = LuaTestHost.seededRandom("syntax errors");
        List<String> programs = new TextGrammar(random, LuaGrammars.LANGUAGE)
                .generate("<GUARDED>", 3 * LuaTestHost.PROGRAMS).stream()
                .map(source -> LuaTestHost.quote(LuaGrammars.corrupt(source, random)))
                .map(source -> "return loadstring(" + source + ")").toList();
        compare(programs, directory);
    }
}
