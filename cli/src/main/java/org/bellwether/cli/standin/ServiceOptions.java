package org.bellwether.cli.standin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.cli.options.ImageVolumes;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.server.folder.AccessFiles;
import org.bellwether.text.SavedText;
import org.jspecify.annotations.Nullable;

/// Merges the arguments of `redis-server` with the [ImageSettings] of its service.
///
/// From the weakest to the strongest: variables for one option, configuration files, variables with
/// arguments, and the options of the command.
///
/// Release 0.4.0 ignored the settings of other images, and an `env_file` often passes a password
/// that no client sends. So a node of that release keeps ignoring those that it has at its upgrade.
final class ServiceOptions {
    /// An empty `requirepass` is no consent, because Compose passes that for an unset variable.
    static final String ALLOW_EMPTY_PASSWORD = "BELLWETHER_ALLOW_EMPTY_PASSWORD";
    /// Redis's official image is built with another default than Redis itself.
    private static final String PROTECTED_MODE_DEFAULT = "BELLWETHER_PROTECTED_MODE_DEFAULT";
    private static final String FOLLOW = "BELLWETHER_IMAGE_SETTINGS";
    /// These are no options of `bell serve`.
    static final List<String> VARIABLES = List.of(ALLOW_EMPTY_PASSWORD, PROTECTED_MODE_DEFAULT,
            FOLLOW);

    private final Map<String, String> variables;
    private final Path workingDir;
    private final Consumer<String> warnings;
    private final @Nullable ImageVolumes image;
    private final ImageSettings settings;
    /// Whether the operator has turned off a variable that has a password.
    private boolean dropsPassword;

    /// @param variables the environment, without empty variables
    ServiceOptions(Map<String, String> variables, Path workingDir, Consumer<String> warnings) {
        this.variables = Map.copyOf(variables);
        this.workingDir = workingDir;
        this.warnings = warnings;
        this.image = ImageVolumes.of(variables);
        this.settings = new ImageSettings(variables, image);
    }

    boolean allowsEmptyPassword() {
        return keyword(ALLOW_EMPTY_PASSWORD).matches("yes|true");
    }

    /// Writes nothing. Called once.
    ///
    /// @throws Failure if the node must not start
    RedisOptions read(List<String> arguments) {
        try {
            return merge(new DirectiveReader(arguments, workingDir));
        } catch (IOException failed) {
            throw new Failure(Exit.USAGE, "cannot read " + FailureReason.of(failed));
        }
    }

    /// @throws Failure if the node has lost its password, perhaps because a variable is unset
    void requireNoLostPassword(RedisOptions options) {
        if (options.hasPassword() || allowsEmptyPassword()) return;
        try {
            var last = StartRecord.lastPasswordIn(options.files().dir());
            if (last == StartRecord.PasswordSource.NONE
                    || (dropsPassword && last == StartRecord.PasswordSource.IMAGE_VARIABLE))
                return;
        } catch (IOException failed) {
            throw new Failure(Exit.USAGE, "cannot read " + FailureReason.of(failed));
        }
        throw new Failure(Exit.USAGE, """
                requirepass or its variable is empty or missing, but this node had a password at \
                its last start, or its record of that is corrupt. Set the password, or, to open \
                all keys to clients without one, set %s=yes""".formatted(ALLOW_EMPTY_PASSWORD));
    }

    private RedisOptions merge(DirectiveReader command) throws IOException {
        var ignored = ignoreUnwanted(command);
        var added = new ArrayList<DirectiveReader>();
        // As in the other images, the command's file replaces the mounted ones.
        var files = command.ofFiles().isEmpty() ? settings.files() : List.<Path>of();
        for (var file : files)
            added.add(new DirectiveReader(List.of(file.toString()), workingDir));
        settings.arguments().forEach((name, arguments) -> added
                .add(new DirectiveReader(arguments, workingDir, name + ", ")));

        var all = new ArrayList<>(settings.directives());
        all.addAll(command.ofFiles());
        added.forEach(reader -> all.addAll(reader.directives()));
        all.addAll(command.ofOptions());
        var dir = chooseDir(command, added);
        boolean hasOption = passwordIn(all) != null;
        addPassword(all, dir);
        // Bitnami's own configuration turns the AOF on.
        boolean isBitnami = variables.containsKey("REDIS_EXTRA_FLAGS")
                || (image != null && image.isOfBitnami(dir));
        if (isBitnami
                && command.ofFiles().isEmpty() && RedisFiles.usualIn(dir).hasAof())
            all.addFirst(new Directive("appendonly", List.of(Bytes.utf8("yes")), "default"));
        var options = new RedisOptions(all, dir, !keyword(PROTECTED_MODE_DEFAULT).equals("no"),
                ignored);
        if (!hasOption && options.hasPassword()) options.notePasswordOfImage();
        if (settings.disablesFlushdb()) options.disableFlushdb();
        return options;
    }

    /// @return the settings that the next start must ignore too
    private List<String> ignoreUnwanted(DirectiveReader command) throws IOException {
        var follow = keyword(FOLLOW);
        if (!follow.matches("yes|true|no|false|"))
            throw new Failure(Exit.USAGE, FOLLOW + ": expected yes or no");
        if (follow.matches("no|false") && !settings.names().isEmpty()) {
            warnings.accept("ignored, as " + FOLLOW + " says: "
                    + String.join(", ", settings.names()));
            dropsPassword = !settings.passwordNames().isEmpty();
            settings.ignore(settings.names());
        }
        if (!follow.isEmpty()) return List.of();
        var ignored = new ArrayList<>(settings.names());
        ignored.retainAll(ignoredSoFar(dirWithNode(command)));
        // The variable must take over if the option is removed one day.
        var password = passwordIn(command.directives());
        if (password != null && password.length() > 0) ignored.removeAll(settings.passwordNames());
        if (ignored.isEmpty()) return ignored;
        warnings.accept("""
                ignored, because this node ran without them in release 0.4.0, and its clients may \
                depend on that: %s. To follow them, set %s=yes"""
                .formatted(String.join(", ", ignored), FOLLOW));
        settings.ignore(ignored);
        return ignored;
    }

    /// The operator may have moved a node to the volume of the replaced image.
    private Path dirWithNode(DirectiveReader command) {
        if (image == null || command.namesDir() || StartRecord.hasNode(command.dir()))
            return command.dir();
        return image.mounted().stream().filter(StartRecord::hasNode).findFirst()
                .orElse(command.dir());
    }

    private List<String> ignoredSoFar(Path dir) throws IOException {
        if (settings.names().isEmpty() || !StartRecord.hasNode(dir)) return List.of();
        try {
            var last = StartRecord.readIn(dir);
            if (last != null) return last.ignored();
        } catch (StartRecord.CorruptException corrupt) {
            // An ignored password would leave the node open.
            warnings.accept(corrupt.getMessage() + ". These settings take effect, even if the node"
                    + " has ignored them so far: " + String.join(", ", settings.names()));
            return List.of();
        }
        // A node that `bell restore` has just created has had no clients.
        var access = AccessFiles.read(dir.resolve(ImageVolumes.NODE));
        return access == null || access.http() == null ? List.of() : settings.names();
    }

    private void addPassword(List<Directive> all, Path dir) {
        var names = String.join(", ", settings.passwordNames());
        if (names.isEmpty()) return;
        var explicit = passwordIn(all);
        if (explicit != null) {
            if (!settings.repeats(explicit))
                warnings.accept("the option requirepass overrides " + names);
        } else if (variables.containsKey("BELLWETHER_RESP_PASSWORD_FILE")) {
            warnings.accept("BELLWETHER_RESP_PASSWORD_FILE overrides " + names);
        } else if (allowsEmptyPassword()) {
            warnings.accept(ALLOW_EMPTY_PASSWORD + " overrides " + names
                    + ", so clients need no password");
        } else {
            all.add(Objects.requireNonNull(settings.password()));
            if (image == null || image.isOfBitnami(dir) || !keyword(FOLLOW).isEmpty()
                    || StartRecord.hasNode(dir))
                return;
            warnings.accept("clients need the password from " + names + ", which Redis's own"
                    + " image ignores. If they send none, set " + FOLLOW + "=no");
        }
    }

    private static @Nullable Bytes passwordIn(List<Directive> directives) {
        return directives.reversed().stream().filter(each -> each.name().equals("requirepass"))
                .findFirst().map(Directive::value).orElse(null);
    }

    private Path chooseDir(DirectiveReader command, List<DirectiveReader> added)
            throws IOException {
        var volumes = new ArrayList<Path>();
        settings.directories().forEach((name, dir) -> {
            // Many Compose files use this name for a path on the host.
            if (dir.isAbsolute() && Files.isDirectory(dir))
                volumes.add(dir);
            else
                warnings.accept(name + " is ignored, because " + dir + " is not a directory here");
        });
        if (image != null) volumes.addAll(image.mounted());
        Path named = null;
        for (var reader : added) {
            // The `dir ./` of Redis's sample file chooses nothing.
            if (!reader.dir().normalize().equals(workingDir)) named = reader.dir();
        }
        if (named != null) volumes.add(named);
        if (command.namesDir() || StartRecord.hasNode(command.dir())) named = command.dir();
        return new VolumeChoice(workingDir, volumes).choose(named, warnings);
    }

    private String keyword(String variable) {
        return SavedText.keyword(variables.getOrDefault(variable, ""));
    }
}
