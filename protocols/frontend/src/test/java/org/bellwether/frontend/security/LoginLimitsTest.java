package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.bellwether.frontend.tls.InitialSecurity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Passwords are slow to guess, and cheap to use.
class LoginLimitsTest {
    private static final InetAddress HERE = InetAddress.ofLiteral("10.0.0.1");
    private static final InetAddress THERE = InetAddress.ofLiteral("10.0.0.2");

    private long nanos;

    @Test
    void newPasswordsGetTheRecommendedRounds() {
        assertEquals(600_000, PasswordHash.ROUNDS_DEFAULT);
        var digest = PasswordHash.digest("same password".getBytes(UTF_8));
        assertNotEquals(PasswordHash.of(digest).hash(), PasswordHash.of(digest).hash());
    }

    @Test
    void wrongPasswordsDelayOnlyTheirAddress() {
        var failures = new FailedLogins(() -> nanos);
        for (int i = 0; i < FailedLogins.FOR_NAME; i++) {
            assertTrue(failures.allowsName(HERE, "admin"));
            failures.addForName(HERE, "admin");
        }
        assertFalse(failures.allowsName(HERE, "admin"));
        assertTrue(failures.allowsName(HERE, "app") && failures.allowsName(THERE, "admin"));
        for (int i = 0; i < FailedLogins.FOR_ADDRESS; i++)
            failures.addForAddress(HERE, 1);
        assertFalse(failures.allowsAddress(HERE));
        assertTrue(failures.allowsAddress(THERE));
        nanos += Duration.ofMinutes(2).toNanos();
        assertTrue(failures.allowsName(HERE, "admin") && failures.allowsAddress(HERE));
    }

    @Test
    void manyUsersOfOneAddressWaitForTheirChecks_andAnotherAddressTakesTurns(@TempDir Path dir)
            throws InterruptedException {
        var loop = new LinkedBlockingQueue<Runnable>();
        var initial = InitialSecurity.create(null, "the password", true, 0);
        byte[] password = "the password".getBytes(UTF_8);
        var here = new ArrayList<ClusterSecurity.Answer>();
        var there = new ArrayList<ClusterSecurity.Answer>();
        try (var security = new ClusterSecurity(loop::add, initial.settings(), dir)) {
            for (int i = 0; i < SecuritySettings.USERS_MAX; i++)
                security.logIn("user" + i, password, HERE, here::add);
            security.logIn("admin", password, THERE, there::add);
            while (there.isEmpty())
                requireNonNull(loop.poll(60, TimeUnit.SECONDS)).run();
            assertTrue(there.getFirst() instanceof ClusterSecurity.Answer.Welcome);
            assertEquals(Collections.nCopies(2, new ClusterSecurity.Answer.Wrong()), here);
        }
    }

    /// The checks of this test end only when it runs the tasks of the loop.
    @Test
    void oneAddressCannotFillTheQueueOfChecks_andAKnownPasswordNeedsNone(@TempDir Path dir)
            throws InterruptedException {
        var loop = new LinkedBlockingQueue<Runnable>();
        var initial = InitialSecurity.create(null, "the password", true, 0);
        var answers = new ArrayList<ClusterSecurity.Answer>();
        try (var security = new ClusterSecurity(loop::add, initial.settings(), dir)) {
            for (int i = 0; i < 1_000; i++)
                security.logIn("admin", ("guess" + i).getBytes(UTF_8), HERE, answers::add);
            int checked = 1_000 - answers.size();
            assertTrue(
                    checked >= FailedLogins.FOR_NAME && checked < 3 * FailedLogins.FOR_NAME);

            var welcomed = new ArrayList<ClusterSecurity.Answer>();
            for (int i = 0; i < 1_000; i++)
                security.logIn("admin", "the password".getBytes(UTF_8), THERE, welcomed::add);
            while (answers.size() + welcomed.size() < 2_000)
                requireNonNull(loop.poll(60, TimeUnit.SECONDS)).run();
            security.logIn("admin", "the password".getBytes(UTF_8), THERE, welcomed::add);
            assertEquals(1_001, welcomed.stream()
                    .filter(ClusterSecurity.Answer.Welcome.class::isInstance).count());

            // A guesser learns nothing from a password that others have used.
            for (int i = 0; i < 1_000; i++)
                security.logIn("admin", ("more" + i).getBytes(UTF_8), HERE, answers::add);
            security.logIn("admin", "the password".getBytes(UTF_8), HERE, answers::add);
            assertEquals(new ClusterSecurity.Answer.Busy(), answers.getLast());
            security.logIn("admin", "guess0".getBytes(UTF_8), HERE, answers::add);
            assertEquals(new ClusterSecurity.Answer.Wrong(), answers.getLast());
        }
    }
}
