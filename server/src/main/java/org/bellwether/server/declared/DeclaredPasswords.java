package org.bellwether.server.declared;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.bellwether.api.Bytes;
import org.bellwether.api.ClusterId;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.SecuritySettings;

/// Remembers which stored hashes belong to the passwords of a cluster file, because finding that out
/// takes some tenths of a second for each user.
///
/// The node that has applied a file shares its knowledge by a *proof*: a digest of the stored hashes
/// and of one slow hash of all declared passwords. A node that computes the same proof from its own
/// file checks no password. Guessing a password from a proof is no faster than from its stored hash.
///
/// Used by one thread at a time, and never by the event loop.
public final class DeclaredPasswords {
    /// By the name of the user.
    private final Map<String, VerifiedHashes> verified = new HashMap<>();
    private String slowHashInput = "";
    private String slowHash = "";

    private record VerifiedHashes(List<String> digests, List<PasswordHash> hashes) {}

    /// Whether the user is known to have exactly its declared passwords.
    boolean isVerified(DeclaredUser declared, SecuritySettings settings) {
        return new VerifiedHashes(declared.digests(), declared.hashesIn(settings))
                .equals(verified.get(declared.user().name()));
    }

    /// Like [DeclaredUser#addTo], but slow only if the passwords are not verified yet.
    public SecuritySettings add(DeclaredUser declared, SecuritySettings settings) {
        if (isVerified(declared, settings))
            return settings.withUser(declared.user().withPasswords(declared.hashesIn(settings)));
        var after = declared.addTo(settings);
        remember(declared, after);
        return after;
    }

    private void remember(DeclaredUser declared, SecuritySettings settings) {
        verified.put(declared.user().name(),
                new VerifiedHashes(declared.digests(), declared.hashesIn(settings)));
    }

    /// Identifies the passwords of all users. Slow if they differ from those of the last call.
    String fingerprint(Declaration file, ClusterId cluster) {
        if (file.users().isEmpty()) return "";
        var text = new StringBuilder(cluster.toString());
        for (var each : file.users())
            text.append('\n').append(each.user().name()).append(each.digests());
        var input = PasswordHash.digest(text.toString().getBytes(UTF_8));
        if (!input.equals(slowHashInput)) {
            slowHash = hex(PasswordHash.of(input, cluster.toString().getBytes(UTF_8)).hash());
            slowHashInput = input;
        }
        return slowHash;
    }

    /// Returns the proof that the users in these settings have the passwords of this file.
    String proof(Declaration file, ClusterId cluster, SecuritySettings settings) {
        var text = new StringBuilder(fingerprint(file, cluster));
        for (var each : file.users()) {
            text.append('\n');
            for (var stored : each.hashesIn(settings))
                text.append(hex(stored.salt()) + " " + stored.rounds() + " " + hex(stored.hash())
                        + ";");
        }
        return PasswordHash.digest(text.toString().getBytes(UTF_8));
    }

    /// Takes the passwords of the file as verified, if the proof is for them and for these settings.
    void learn(String proof, Declaration file, ClusterId cluster, SecuritySettings settings) {
        verified.keySet().retainAll(file.users().stream().map(each -> each.user().name()).toList());
        if (proof.equals(proof(file, cluster, settings)))
            file.users().forEach(each -> remember(each, settings));
    }

    private static String hex(Bytes bytes) {
        return HexFormat.of().formatHex(bytes.array());
    }
}
