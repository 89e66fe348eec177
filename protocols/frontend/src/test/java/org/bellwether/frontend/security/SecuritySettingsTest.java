package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.SecurityRecord;
import org.junit.jupiter.api.Test;

class SecuritySettingsTest {
    private static final PasswordHash HASH = new PasswordHash(Bytes.utf8("salt"), 10,
            Bytes.utf8("secret-hash"));
    private static final Authority AUTHORITY = new Authority(Bytes.utf8("certificate"),
            Bytes.utf8("secret-key"));
    static final User APP = new User("app", true, List.of(HASH),
            List.of(new Rule(Permission.READ, Bytes.utf8("app:")),
                    new Rule(Permission.WRITE, Bytes.utf8("app:")),
                    new Rule(Permission.METRICS, Bytes.EMPTY)));

    static SecuritySettings settings(User... users) {
        return new SecuritySettings(true, List.of(AUTHORITY), List.of("lb.example"),
                List.of(users), List.of(new Invitation("i1", Bytes.utf8("hash"), 5, true, "")));
    }

    private static SecurityRecord stored(Bytes content) {
        return SecurityRecord.NONE.next(content);
    }

    @Test
    void encodingRoundTrips() {
        var settings = settings(APP, new User("zoe", false, List.of(), List.of(Rule.ADMIN)),
                new User("redis", true, List.of(), List.of()).withAcl(new AclRules(APP.aclRules()
                        .patterns(), EnumSet.complementOf(EnumSet.of(CommandKind.WRITE)))));
        byte[] whole = settings.encode().array();
        assertEquals(settings, SecuritySettings.of(stored(Bytes.wrap(whole))));
        for (int length = 0; length < whole.length; length++) {
            var cut = stored(Bytes.wrap(Arrays.copyOf(whole, length)));
            assertThrows(IllegalArgumentException.class, () -> SecuritySettings.of(cut));
        }
    }

    @Test
    void textNeverContainsSecrets() {
        var text = settings(APP) + " " + stored(settings(APP).encode());
        assertTrue(text.contains("app"), text);
        assertFalse(text.contains("secret"), text);
    }

    @Test
    void userIsReplacedByName() {
        var changed = settings(APP).withUser(APP.withEnabled(false));
        assertEquals(List.of(APP.withEnabled(false)), changed.users());
        assertEquals(List.of(), changed.without("app").users());
    }

    @Test
    void passwordMatchesOnlyItsOwnHash() {
        var hash = PasswordHash.of(PasswordHash.digest("right".getBytes(UTF_8)));
        assertTrue(hash.matches(PasswordHash.digest("right".getBytes(UTF_8))));
        assertFalse(hash.matches(PasswordHash.digest("wrong".getBytes(UTF_8))));
    }
}
