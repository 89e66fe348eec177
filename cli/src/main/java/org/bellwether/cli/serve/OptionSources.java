package org.bellwether.cli.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bellwether.cli.options.ClusterSecret;
import org.bellwether.cli.options.Flags;
import org.bellwether.cli.options.SecretFiles;
import org.bellwether.cli.terminal.ClosestName;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.text.Shell;
import org.bellwether.text.SavedText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/// Adds options to a command line that are set in variables or in a configuration file.
///
/// The command line wins over a variable, and a variable over the file. The variable of
/// `--advertise-http` is `BELLWETHER_ADVERTISE_HTTP`; an empty one counts as not set. A line of the
/// file is `advertise-http = HOST:PORT`. Both are read by the rule of [SavedText].
public final class OptionSources {
    private static final String FILE = "config";
    private static final String FOLDER = "dir";
    private static final String PREFIX = "BELLWETHER_";
    /// These name the file, JVM flags for the scripts that start nodes, a token, and the login of other commands.
    private static final Set<String> NO_OPTIONS = Set.of("BELLWETHER_CONFIG",
            "BELLWETHER_NODE_FLAGS", SecurityOptions.TOKEN, ClusterSecret.VARIABLE, "BELLWETHER_CA",
            "BELLWETHER_USER",
            "BELLWETHER_PASSWORD",
            "BELLWETHER_PASSWORD_FILE");
    /// Kubernetes sets these in every pod if a service is called `bellwether` or `bellwether-NAME`.
    private static final Pattern OF_KUBERNETES = Pattern.compile("BELLWETHER_(\\w+_)?"
            + "(SERVICE_HOST|SERVICE_PORT(_\\w+)?|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)");
    private static final int FILE_BYTES_MAX = 1 << 20;

    /// By the name without dashes.
    private final Map<String, OptionSpec> options = new TreeMap<>();
    private final Map<String, String> variables;
    private final FileSource files;

    /// Reads the configuration file.
    interface FileSource {
        String read(Path file) throws IOException;
    }

    /// @param variables the environment
    public OptionSources(CommandSpec command, Map<String, String> variables) {
        this(command, variables, file -> SavedText.read(file, FILE_BYTES_MAX));
    }

    OptionSources(CommandSpec command, Map<String, String> variables, FileSource files) {
        this.variables = variables;
        this.files = files;
        for (var option : command.options()) {
            var name = option.longestName().substring(2);
            if (!option.hidden() && !option.usageHelp() && !option.versionHelp()
                    && !name.equals(FILE))
                options.put(name, option);
        }
    }

    /// An option that was not given on the command line.
    ///
    /// @param written its value, with quotes if it has some
    /// @param origin  where it is set, for errors
    private record Setting(String written, String origin) {}

    /// Returns the arguments, followed by the options that they lack.
    ///
    /// @throws Failure if the file cannot be read, or a line or a value is wrong
    public List<String> complete(List<String> typed) {
        var settings = new LinkedHashMap<String, Setting>();
        var file = configFile(typed);
        if (file != null) readFile(file, settings);
        options.keySet().forEach(name -> {
            var value = variables.getOrDefault(variable(name), "");
            if (!SavedText.value(value).isEmpty())
                settings.put(name, new Setting(value, variable(name)));
        });
        var all = new ArrayList<>(typed);
        settings.forEach((name, setting) -> {
            if (typedValue(typed, name) == null) addOption(name, setting, all);
        });
        return all;
    }

    /// Whether [#complete] can be called again, which it cannot if the file is a pipe.
    public boolean isRepeatable(List<String> typed) {
        var file = configFile(typed);
        return file == null || !SecretFiles.isStream(file);
    }

    private @Nullable Path configFile(List<String> typed) {
        var value = typedValue(typed, FILE);
        if (value == null) value = SavedText.value(variables.getOrDefault(variable(FILE), ""));
        return value.isEmpty() ? null : Path.of(value);
    }

    /// Returns the value of an option on the command line, empty for a flag, or null if it is not given.
    private static @Nullable String typedValue(List<String> typed, String name) {
        String option = "--" + name;
        for (int i = 0; i < typed.size(); i++) {
            if (typed.get(i).equals(option)) return i + 1 < typed.size() ? typed.get(i + 1) : "";
            if (typed.get(i).startsWith(option + "="))
                return typed.get(i).substring(option.length() + 1);
        }
        return null;
    }

    private void readFile(Path file, Map<String, Setting> settings) {
        List<String> lines;
        try {
            lines = files.read(file).lines().toList();
        } catch (IOException broken) {
            throw new Failure(Exit.USAGE, "cannot read " + file + ": " + FailureReason.of(broken));
        }
        for (int i = 0; i < lines.size(); i++) {
            var line = withoutComment(SavedText.strip(lines.get(i)));
            if (!line.isEmpty()) readLine(line, file + ", line " + (i + 1), settings);
        }
    }

    /// A '#' within quotes or within a word, as in a path, does not begin a comment.
    ///
    /// @param line without spaces around it
    static String withoutComment(String line) {
        var value = SavedText.strip(line.substring(line.indexOf('=') + 1));
        int openingQuote = line.length() - value.length();
        int closingQuote = openingQuote + SavedText.closingQuote(value);
        for (int i = line.indexOf('#'); i >= 0; i = line.indexOf('#', i + 1)) {
            boolean isQuoted = i > openingQuote && i < closingQuote;
            if (!isQuoted && (i == 0 || SavedText.isSpace(line.charAt(i - 1))))
                return SavedText.strip(line.substring(0, i));
        }
        return line;
    }

    private void readLine(String line, String origin, Map<String, Setting> settings) {
        if (!SavedText.isText(line))
            throw new Failure(Exit.USAGE, origin + ": it is not text in UTF-8 or UTF-16");
        int equals = line.indexOf('=');
        if (equals < 0) {
            throw new Failure(Exit.USAGE,
                    origin + ": expected NAME = VALUE, got '" + line + "'");
        }
        var name = SavedText.strip(line.substring(0, equals));
        var value = line.substring(equals + 1);
        if (!options.containsKey(name)) {
            throw new Failure(Exit.USAGE, origin + ": unknown option '" + name + "'"
                    + ClosestName.question(name, options.keySet()));
        }
        if (SavedText.value(value).isEmpty())
            throw new Failure(Exit.USAGE, origin + ": " + name + " has no value");
        var before = settings.put(name, new Setting(value, origin));
        if (before != null) {
            throw new Failure(Exit.USAGE,
                    origin + ": " + name + " is set twice, also in " + before.origin());
        }
    }

    /// Adds the option as if it had been typed. The value is checked here, so that the error can name
    /// its origin.
    private void addOption(String name, Setting setting, List<String> arguments) {
        var option = options.get(name);
        if (option == null) return;
        var value = SavedText.value(setting.written());
        try {
            if (option.arity().max() == 0) {
                if (new Flags().convert(value)) arguments.add("--" + name);
                return;
            }
            var parts = option.splitRegex().isEmpty()
                    ? List.of(value)
                    : Stream.of(value.split(option.splitRegex(), -1)).map(SavedText::value)
                            .toList();
            for (var part : parts)
                check(option, part);
            if (name.equals(FOLDER)) requireSameFolder(setting.written().strip(), value);
            arguments.add("--" + name + "=" + String.join(option.splitRegex(), parts));
        } catch (Exception refused) {
            throw new Failure(Exit.USAGE,
                    setting.origin() + ": " + name + ": " + refused.getMessage());
        }
    }

    private static void check(OptionSpec option, String value) throws Exception {
        if (SavedText.beginsWithQuote(value)) {
            throw new TypeConversionException(
                    "expected quotes around the whole value, or none, got " + value);
        }
        for (var converter : option.converters())
            converter.convert(value);
    }

    /// Earlier releases took quotes and no-break spaces for a part of the name. A node that has its data there must not
    /// start as a new, empty one.
    private static void requireSameFolder(String written, String value) {
        if (!written.equals(value) && Files.isDirectory(Path.of(written, "log"))
                && !Files.isDirectory(Path.of(value, "log"))) {
            throw new TypeConversionException("the node's data is in "
                    + Shell.quote(Path.of(written).toAbsolutePath().toString()) + "; move it to "
                    + Shell.quote(value));
        }
    }

    private static String variable(String name) {
        return PREFIX + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /// Returns a warning about variables that look like options and are none, or null.
    public @Nullable String warning() {
        var unknown = new ArrayList<String>();
        for (var variable : new TreeSet<>(variables.keySet())) {
            if (!variable.startsWith(PREFIX) || NO_OPTIONS.contains(variable)
                    || OF_KUBERNETES.matcher(variable).matches())
                continue;
            var name = variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT)
                    .replace('_', '-');
            if (options.containsKey(name)) continue;
            var meant = ClosestName.of(name, options.keySet());
            unknown.add(meant.isEmpty()
                    ? variable
                    : variable + " (did you mean " + variable(meant) + "?)");
        }
        return unknown.isEmpty()
                ? null
                : "ignored unknown environment variables: " + String.join(", ", unknown);
    }
}
