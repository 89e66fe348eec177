package org.bellwether.tests.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Keeps the code's own terms out of the messages, whose readers know only the manual.
class VocabularyTest {
    private static final String ADVICE = """
            use the words of docs/vocabulary.md: cluster version for rules, stored data or storage \
            engine for tables, binary or script for program, directory for folder, corrupt for \
            damaged, permissions for rights, and timeout for patience""";
    /// Matches neither Redis's ACL rules nor the directory `tables/`.
    private static final Pattern PRIVATE_WORD = Pattern.compile("(?i)\\b((?<!ACLs? )rules"
            + "|tables(?!/)|programs?|folders?|damaged?|rights|patience|state machine)\\b");
    /// Comments and characters are matched too, because their quotes begin no string.
    private static final Pattern TOKEN = Pattern
            .compile("(?s)//[^\\n]*|/\\*.*?\\*/|'(?:\\\\.|[^'])+'"
                    + "|(?<string>\"{3}.*?\"{3}|\"(?:[^\"\\\\]++|\\\\.)*+\")");
    private static final Set<String> MODULES_FOR_DEVELOPERS = Set.of("bench", "simulation");
    /// For each file, a pattern for the strings that may have such a word.
    private static final Map<String, String> EXCEPTIONS = Map.of(
            // These are terms of Redis and Lua.
            "AclCommands.java", "rules", "LuaToResp.java", "nested tables",
            // This is the name of a JSON field.
            "UserChange.java", "rights", "AuditedChange.java", "rights",
            // These are the first lines of stored files.
            "TablesOwner.java", "bellwether tables", "TablesDirectory.java", "bellwether tables",
            // This is a recorded outcome of released rules.
            "LoggedCommands.java", "rules, and version|bell upgrade");

    @Test
    void messagesUseTheWordsOfTheManual() throws IOException {
        var sources = sources();
        assertTrue(sources.size() > 1000, "only " + sources.size() + " files were found");
        var found = new ArrayList<String>();
        for (var source : sources) {
            var name = source.getFileName().toString();
            var exception = EXCEPTIONS.get(name);
            for (var message : messagesWithPrivateWords(Files.readString(source))) {
                if (exception == null || !Pattern.compile(exception).matcher(message).find())
                    found.add(name + ": " + message);
            }
        }
        assertEquals(List.of(), found, ADVICE);
    }

    @Test
    void onlyMessagesAreChecked() {
        assertEquals(List.of("\"s3://a is no folder\"", "\"\"\"\nthe \"tables\" fail\"\"\""),
                messagesWithPrivateWords("""
                        // "the tables"
                        say('"', folder, "rules", "ACL rules", "s3://a is no folder", \"""
                        the "tables" fail\""");
                        """));
    }

    /// A string without a space is a name, such as that of a JSON field or a file.
    private static List<String> messagesWithPrivateWords(String code) {
        return TOKEN.matcher(code).results().map(token -> token.group("string"))
                .filter(Objects::nonNull).filter(string -> string.contains(" "))
                .filter(PRIVATE_WORD.asPredicate()).toList();
    }

    private static List<Path> sources() throws IOException {
        var sources = new ArrayList<Path>();
        for (var directory : MavenModules.directories("src/main/java")) {
            if (MODULES_FOR_DEVELOPERS.contains(directory.getName(1).toString())) continue;
            try (var files = Files.walk(directory)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
        }
        return sources;
    }
}
