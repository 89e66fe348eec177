package org.bellwether.server.declared;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;

/// A user of the cluster file.
///
/// @param user    without passwords
/// @param digests the [digests][PasswordHash#digest] of its passwords
public record DeclaredUser(User user, List<String> digests) {
    public DeclaredUser {
        digests = digests.stream().distinct().toList();
        if (digests.isEmpty() || digests.size() > User.PASSWORDS_MAX) {
            throw new IllegalArgumentException(
                    "a user needs a password-file, and has at most " + User.PASSWORDS_MAX);
        }
    }

    /// Adds or replaces the user. An unchanged password keeps its hash, because a new one would log
    /// its clients out. Slow: must not run on the event loop.
    public SecuritySettings addTo(SecuritySettings settings) {
        var stored = hashesIn(settings);
        var hashes = new ArrayList<PasswordHash>();
        for (var digest : digests) {
            hashes.add(stored.stream().filter(hash -> hash.matches(digest)).findFirst()
                    .orElseGet(() -> PasswordHash.of(digest)));
        }
        return settings.withUser(user.withPasswords(hashes));
    }

    List<PasswordHash> hashesIn(SecuritySettings settings) {
        var stored = settings.user(user.name());
        return stored == null ? List.of() : stored.passwords();
    }

    /// Without the digests.
    @Override
    public String toString() {
        return user.name();
    }
}
