package org.bellwether.server.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The file with the fingerprints of the secrets that have been the CA of a node's cluster.
///
/// @param fingerprints those that can be read
/// @param isCorrupt    whether there may have been others
public record AdoptedSecrets(List<String> fingerprints, boolean isCorrupt) {
    public static final String NAME = "secrets.adopted";
    private static final Pattern FINGERPRINT = Pattern.compile("[0-9a-f]{64}");

    public static AdoptedSecrets readIn(Path dir) {
        try {
            var text = Files.readString(dir.resolve(NAME), ISO_8859_1);
            var found = FINGERPRINT.matcher(text).results().map(MatchResult::group).toList();
            return new AdoptedSecrets(found, !text.equals(textOf(found)));
        } catch (NoSuchFileException none) {
            return new AdoptedSecrets(List.of(), false);
        } catch (IOException unreadable) {
            return new AdoptedSecrets(List.of(), true);
        }
    }

    /// Whether a secret may have been replaced by a later one, and so must not return.
    public boolean mayContain(String fingerprint) {
        return isCorrupt || fingerprints.contains(fingerprint);
    }

    /// Writes the file with one more secret, unless it is intact and has that one.
    public void addIn(Path dir, String fingerprint) throws IOException {
        if (!isCorrupt && fingerprints.contains(fingerprint)) return;
        var all = Stream.concat(fingerprints.stream(), Stream.of(fingerprint)).distinct().toList();
        AtomicFile.replace(dir.resolve(NAME), textOf(all).getBytes(ISO_8859_1));
    }

    private static String textOf(List<String> fingerprints) {
        return fingerprints.stream().map(each -> each + "\n").collect(Collectors.joining());
    }
}
