package org.bellwether.server.declared;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.bellwether.api.ClusterId;
import org.bellwether.frontend.security.PasswordHash;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.security.User;
import org.bellwether.frontend.tls.Certificates;
import org.junit.jupiter.api.Test;

class DeclaredPasswordsTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));
    private static final DeclaredUser APP = user("app", "first");

    private final DeclaredPasswords applier = new DeclaredPasswords();
    private final DeclaredPasswords other = new DeclaredPasswords();
    private final SecuritySettings stored = applier.add(APP, new SecuritySettings(true,
            List.of(Certificates.createAuthority(System.currentTimeMillis())), List.of(), List.of(),
            List.of()));
    private final String proof = applier.proof(file(3, APP), CLUSTER, stored);

    static DeclaredUser user(String name, String password) {
        return new DeclaredUser(new User(name, true, List.of(), List.of()),
                List.of(PasswordHash.digest(password.getBytes(UTF_8))));
    }

    private static Declaration file(int voters, DeclaredUser user) {
        return new Declaration(voters, Map.of(), null, List.of(user));
    }

    @Test
    void proofSparesAnotherNodeTheChecksAfterAnUnrelatedChange() {
        assertTrue(applier.isVerified(APP, stored));
        assertFalse(other.isVerified(APP, stored));
        other.learn(proof, file(5, APP), CLUSTER, stored);
        assertTrue(other.isVerified(APP, stored));
        assertEquals(stored, other.add(APP, stored));
    }

    @Test
    void passwordThatChangedInTheFileIsHashed() {
        var changed = user("app", "second");
        assertNotEquals(file(3, APP).fingerprint(CLUSTER, applier),
                file(3, changed).fingerprint(CLUSTER, applier));
        applier.learn(proof, file(3, changed), CLUSTER, stored);
        assertHasPassword(changed, applier.add(changed, stored));
    }

    @Test
    void passwordThatAnAdministratorChangedIsRestored() {
        var manual = user("app", "manual").addTo(stored);
        applier.learn(proof, file(5, APP), CLUSTER, manual);
        assertHasPassword(APP, applier.add(APP, manual));
    }

    private static void assertHasPassword(DeclaredUser user, SecuritySettings settings) {
        assertTrue(user.hashesIn(settings).getFirst().matches(user.digests().getFirst()));
    }
}
