package org.bellwether.server.offline;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.bellwether.server.config.StartException;
import org.bellwether.server.directory.AccessFiles;
import org.bellwether.server.directory.AdoptedSecrets;
import org.bellwether.server.directory.JoinFiles;

/// Checks the small files of a data directory that a start, or a local `bell`, reads.
final class SmallFilesCheck {
    private SmallFilesCheck() {}

    static List<String> findingsIn(Path dir) {
        var findings = new ArrayList<String>();
        if (AdoptedSecrets.readIn(dir).isCorrupt()) {
            findings.add(AdoptedSecrets.NAME + ": it is corrupt; the next start with the cluster's"
                    + " present secret repairs it");
        }
        try {
            AccessFiles.read(dir);
        } catch (IOException corrupt) {
            findings.add(corrupt.getMessage() + "; the next start writes it again");
        }
        findings.addAll(ofJoin(dir));
        for (var name : List.of("listen", "removed", "copy", "duplicate", "cluster-file.applied",
                "redis-options.applied")) {
            try {
                var _ = Files.readString(dir.resolve(name));
            } catch (NoSuchFileException none) {
                // Each of them is optional.
            } catch (CharacterCodingException corrupt) {
                findings.add(name + ": it is corrupt, because it is not text");
            } catch (IOException unreadable) {
                findings.add(name + ": it cannot be read: " + unreadable);
            }
        }
        return findings;
    }

    /// These files stop the start of a node that has no log yet.
    static List<String> ofJoin(Path dir) {
        try {
            var files = new JoinFiles(dir);
            if (Files.exists(dir.resolve(JoinFiles.NONCE))) files.nonce();
            files.reservation();
            return List.of();
        } catch (StartException corrupt) {
            return List.of(String.valueOf(corrupt.getMessage()));
        }
    }
}
