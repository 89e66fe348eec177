package org.bellwether.frontend.tls;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.bellwether.api.SecurityRecord;
import org.bellwether.client.connection.AuthorityTrust;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.security.Invitation;
import org.bellwether.frontend.security.JoinToken;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.Secrets;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;
import org.jspecify.annotations.Nullable;

/// The security settings with which a cluster begins: an authority, an administrator, and an invitation for the other nodes.
///
/// @param token for nodes that join within [#INVITATION]
public record InitialSecurity(SecurityRecord settings, JoinToken token) {
    public static final String ADMIN = "admin";
    /// How long the first invitation is valid.
    public static final Duration INVITATION = Duration.ofHours(24);

    /// Takes some tenths of a second.
    ///
    /// @param authority made beforehand; null for a new one
    /// @param password  of the user [#ADMIN]; null if none may log in
    /// @param required  whether TLS and a login are required from the first moment
    public static InitialSecurity create(@Nullable Authority authority, @Nullable String password,
            boolean required, long nowMillis) {
        var signing = authority == null ? Certificates.createAuthority(nowMillis) : authority;
        var hash = password == null
                ? PasswordHash.ofNoPassword()
                : PasswordHash.of(PasswordHash.digest(password.getBytes(StandardCharsets.UTF_8)));
        var admin = new User(ADMIN, true, List.of(hash), List.of(Rule.ADMIN));
        var token = new JoinToken(AuthorityTrust.fingerprint(signing.certificate()),
                Secrets.random());
        var invitation = Invitation.of("first", token.secret(), nowMillis + INVITATION.toMillis(),
                false);
        var settings = new SecuritySettings(required, List.of(signing), List.of(), List.of(admin),
                List.of(invitation));
        return new InitialSecurity(SecurityRecord.NONE.next(settings.encode()), token);
    }

    /// Returns the settings for a cluster whose first token is not shown.
    public SecurityRecord withoutInvitation() {
        return SecurityRecord.NONE.next(Objects.requireNonNull(SecuritySettings.of(settings))
                .withInvitations(List.of()).encode());
    }
}
