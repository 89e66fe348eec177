package org.bellwether.cli.serve;

import java.util.function.Consumer;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.api.Bytes;
import org.bellwether.api.Setting;
import org.bellwether.api.SettingsEdit;
import org.bellwether.archive.backups.BackupSchedule;
import org.bellwether.cli.options.Flags;
import org.bellwether.cli.options.PasswordFile;
import org.bellwether.cli.options.Voters;
import org.bellwether.cli.terminal.ClosestName;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.User;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.declared.Declaration;
import org.bellwether.server.declared.DeclaredUser;
import org.bellwether.text.SavedText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/// Parses the file of `--cluster-file`: the syntax of `--config`, with sections.
final class ClusterFile {
    private static final int BYTES_MAX = 1 << 20;
    private static final Pattern HEADING = Pattern
            .compile("\\[\\h*(?:(settings|backups)|user\\h+(\\S+))\\h*]");
    private static final String USER = "user ";
    private static final List<String> REPEATABLE = List.of("password-file", "prefix", "read",
            "write", "channel");
    private static final List<String> USER_OPTIONS = Stream
            .concat(REPEATABLE.stream(), Stream.of("metrics", "admin", "enabled")).toList();

    private final Path file;
    private final Consumer<String> warnings;
    private @Nullable Integer voters;
    private final Map<Setting, String> settings = new EnumMap<>(Setting.class);
    private @Nullable BackupSchedule backups;
    private final List<DeclaredUser> users = new ArrayList<>();
    /// The line that an error refers to.
    private int lineNumber;

    private record Assignment(int line, String name, String value) {}

    /// @param heading empty for the lines before the first one
    private record FileSection(int line, String heading, List<Assignment> assignments) {}

    private ClusterFile(Path file, Consumer<String> warnings) {
        this.file = file;
        this.warnings = warnings;
    }

    /// Reads the file and its password files.
    ///
    /// @throws IllegalArgumentException with a message for the operator
    static Declaration read(Path file, Consumer<String> warnings) {
        return read(file, warnings, ClusterFile::readSection);
    }

    /// Like [#read], but skips the invalid sections that a restore can do without.
    static Declaration readForRestore(Path file, Consumer<String> warnings) {
        return read(file, warnings, (parser, section) -> {
            try {
                parser.readSection(section);
            } catch (IllegalArgumentException | TypeConversionException | Failure invalid) {
                // That section has the key, and shows whether there are newer backups.
                if (section.heading().equals("backups")) throw invalid;
            }
        });
    }

    private static Declaration read(Path file, Consumer<String> warnings,
            BiConsumer<ClusterFile, FileSection> reader) {
        var parser = new ClusterFile(file, warnings);
        try {
            for (var section : parser.sectionsOf(SavedText.read(file, BYTES_MAX)))
                reader.accept(parser, section);
            return new Declaration(parser.voters, parser.settings, parser.backups, parser.users);
        } catch (IOException broken) {
            throw new IllegalArgumentException(
                    "cannot read " + file + ": " + FailureReason.of(broken), broken);
        } catch (IllegalArgumentException | TypeConversionException | Failure invalid) {
            throw new IllegalArgumentException(
                    file + ", line " + Math.max(1, parser.lineNumber) + ": " + invalid.getMessage(),
                    invalid);
        }
    }

    private List<FileSection> sectionsOf(String text) {
        // A failed script leaves such a file, which would delete all declared users.
        require(!SavedText.strip(text).isBlank(),
                "the file is empty; to declare nothing, write a comment into it");
        var sections = new ArrayList<>(List.of(new FileSection(1, "", new ArrayList<>())));
        var headings = new HashSet<String>();
        for (var written : text.lines().toList()) {
            lineNumber++;
            var line = OptionSources.withoutComment(SavedText.strip(written));
            require(SavedText.isText(line), "it is not text in UTF-8 or UTF-16");
            if (line.startsWith("[")) {
                var match = HEADING.matcher(line);
                require(match.matches(), "expected [settings], [backups] or [user NAME]");
                var heading = match.group(1) != null
                        ? match.group(1)
                        : USER + SavedText.value(match.group(2));
                require(headings.add(heading), "[" + heading + "] appears twice");
                sections.add(new FileSection(lineNumber, heading, new ArrayList<>()));
            } else if (!line.isEmpty()) {
                sections.getLast().assignments().add(assignmentOf(line));
            }
        }
        return sections;
    }

    private Assignment assignmentOf(String line) {
        var parts = line.split("=", 2);
        require(parts.length == 2, "expected NAME = VALUE");
        // An unset variable of a template must not give a user all keys.
        require(!SavedText.strip(parts[1]).isEmpty(), "the value is missing; \"\" is an empty one");
        var value = SavedText.value(parts[1]);
        require(!SavedText.beginsWithQuote(value),
                "expected quotes around the whole value, or none");
        return new Assignment(lineNumber, SavedText.strip(parts[0]), value);
    }

    private void readSection(FileSection section) {
        switch (section.heading()) {
            case "" -> forEach(section, List.of("voters"),
                    (_, value) -> voters = new Voters().convert(value));
            case "settings" -> readSettings(section);
            case "backups" -> readBackups(section);
            default -> readUser(section);
        }
    }

    private void readSettings(FileSection section) {
        forEach(section, Stream.of(Setting.values()).map(Setting::word).toList(), (name, value) -> {
            var setting = Objects.requireNonNull(Setting.named(name));
            // Ambiguous prefixes leave the rest of the file valid.
            settings.putAll(new SettingsEdit(Map.of(setting, value)).values());
        });
    }

    private void readBackups(FileSection section) {
        var fields = new HashMap<String, String>();
        forEach(section, BackupSchedule.NAMES.stream().map(name -> name.replace('_', '-')).toList(),
                (name, value) -> fields.put(name.replace('-', '_'), value));
        require(fields.containsKey("to"), "[backups] needs a line `to = LOCATION`");
        backups = BackupSchedule.of(fields);
    }

    private void readUser(FileSection section) {
        var digests = new ArrayList<String>();
        var rules = new LinkedHashSet<Rule>();
        var flags = new HashMap<String, Boolean>();
        forEach(section, USER_OPTIONS, (name, value) -> {
            switch (name) {
                case "password-file" -> digests.add(digestIn(file.resolveSibling(value)));
                case "prefix" ->
                    rules.addAll(
                            rulesFor(value, Permission.READ, Permission.WRITE, Permission.CHANNEL));
                case "read" -> rules.addAll(rulesFor(value, Permission.READ));
                case "write" -> rules.addAll(rulesFor(value, Permission.WRITE));
                case "channel" -> rules.addAll(rulesFor(value, Permission.CHANNEL));
                default -> flags.put(name, new Flags().convert(value));
            }
        });
        var name = section.heading().substring(USER.length());
        if (flags.getOrDefault("metrics", false))
            rules.add(new Rule(Permission.METRICS, Bytes.EMPTY));
        if (flags.getOrDefault("admin", name.equals(InitialSecurity.ADMIN))) rules.add(Rule.ADMIN);
        require(users.size() < Declaration.USERS_MAX,
                "a cluster file has at most " + Declaration.USERS_MAX + " users");
        users.add(new DeclaredUser(
                new User(name, flags.getOrDefault("enabled", true), List.of(), List.copyOf(rules)),
                digests));
    }

    private String digestIn(Path passwordFile) {
        return PasswordHash
                .digest(PasswordFile.newPassword(passwordFile, warnings).getBytes(UTF_8));
    }

    private static List<Rule> rulesFor(String prefix, Permission... permissions) {
        require(!prefix.endsWith("*"),
                "a prefix is not a pattern: omit the *; \"\" matches all");
        return Stream.of(permissions).map(permission -> new Rule(permission, Bytes.utf8(prefix)))
                .toList();
    }

    /// Afterwards, errors refer to the section's heading.
    private void forEach(FileSection section, List<String> known,
            BiConsumer<String, String> reader) {
        var seen = new HashSet<String>();
        for (var each : section.assignments()) {
            lineNumber = each.line();
            var name = each.name();
            if (!known.contains(name)) {
                throw new IllegalArgumentException("unknown option '" + name + "' "
                        + (section.heading().isEmpty()
                                ? "before the first section"
                                : "in [" + section.heading() + "]")
                        + ClosestName.question(name, known));
            }
            require(seen.add(name) || REPEATABLE.contains(name), name + " is set twice");
            reader.accept(name, each.value());
        }
        lineNumber = section.line();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) throw new IllegalArgumentException(otherwise);
    }
}
