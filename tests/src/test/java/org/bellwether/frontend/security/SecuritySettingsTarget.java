package org.bellwether.frontend.security;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.SecurityRecord;
import org.bellwether.tests.fuzz.FuzzTarget;

/// The security settings of a cluster. Accepted settings must survive their encoding.
public final class SecuritySettingsTarget implements FuzzTarget {
    @Override
    public List<byte[]> examples() {
        var authority = new Authority(Bytes.utf8("certificate"), Bytes.utf8("key"));
        var password = new PasswordHash(Bytes.utf8("salt"), PasswordHash.ROUNDS,
                Bytes.utf8("hash"));
        var least = new SecuritySettings(false, List.of(authority), List.of(), List.of(),
                List.of());
        var most = least.withRequired(true).withAuthorities(List.of(authority, authority))
                .withNames(List.of("lb.example", "10.0.0.1"))
                .withUser(new User("admin", true, List.of(password, password), List.of(Rule.ADMIN)))
                .withUser(new User("app", false, List.of(),
                        List.of(new Rule(Permission.READ, Bytes.utf8("app:")),
                                new Rule(Permission.METRICS, Bytes.EMPTY))))
                .withInvitations(List.of(Invitation.of("i1", "secret", 5, true)));
        return List.of(least.encode().array(), most.encode().array());
    }

    @Override
    public boolean accepts(byte[] input) {
        SecuritySettings settings;
        try {
            settings = decode(Bytes.wrap(input));
        } catch (IllegalArgumentException refused) {
            return false;
        }
        assertEquals(settings, decode(settings.encode()));
        return true;
    }

    private static SecuritySettings decode(Bytes content) {
        return requireNonNull(SecuritySettings.of(SecurityRecord.NONE.next(content)));
    }
}
