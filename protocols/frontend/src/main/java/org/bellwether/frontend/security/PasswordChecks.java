package org.bellwether.frontend.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bellwether.api.Bytes;
import org.jspecify.annotations.Nullable;

/// Checks passwords on a thread of its own, because each check takes some tenths of a second. A password that was right is
/// remembered as an HMAC with a key that only this process has, so that the next login with it is answered at once. Logins
/// with the same password at the same time cost one check.
///
/// Used on the node's event loop.
final class PasswordChecks implements AutoCloseable {

    private static final int WRONG_MAX = 1_000;
    private static final int KEY_BYTES = 32;

    /// The result of a check.
    enum Result {
        RIGHT, WRONG,
        /// Too many checks are waiting, or too many of this address have failed.
        BUSY
    }

    private final HashingQueue queue;
    private final FailedLogins failures;
    private final SecretKeySpec key;
    /// Made at the first login, because that loads many classes.
    private @Nullable Mac reusedMac;
    /// The stored hash that each known password matches.
    private final Map<Bytes, PasswordHash> known = new HashMap<>();
    /// Passwords that were wrong since the users have last changed.
    private Set<Bytes> wrong = new HashSet<>();
    private final Map<Bytes, List<Consumer<Result>>> running = new HashMap<>();

    PasswordChecks(Executor loop, FailedLogins failures) {
        this.queue = new HashingQueue(loop);
        this.failures = failures;
        byte[] random = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(random);
        this.key = new SecretKeySpec(random, "HmacSHA256");
    }

    /// @param user null if there is no such user; this takes as long as a wrong password
    /// @param done called on the loop, at once if the password is known
    void check(@Nullable User user, String name, byte[] password, InetAddress from,
            Consumer<Result> done) {
        var memo = memo(name, password);
        var match = known.get(memo);
        if (match != null && user != null && user.passwords().contains(match)) {
            done.accept(Result.RIGHT);
            return;
        }
        known.remove(memo);
        var together = running.get(memo);
        if (together != null) {
            together.add(done);
            return;
        }
        var callers = new ArrayList<>(List.of(done));
        running.put(memo, callers);
        Consumer<Result> answer = result -> {
            running.remove(memo, callers);
            callers.forEach(caller -> caller.accept(result));
        };
        var digest = PasswordHash.digest(password);
        var hashes = user == null ? List.<PasswordHash>of() : user.passwords();
        // The users may change during the check.
        var wrongNow = wrong;
        var task = new HashingQueue.Task(() -> {
            boolean isAllowed = failures.allowsAddress(from);
            if (!isAllowed) answer.accept(Result.BUSY);
            return isAllowed;
        }, () -> {
            var found = match(hashes, digest);
            return () -> {
                if (found == null) {
                    // Guessers that take turns would otherwise fail too slowly to reach the limit.
                    failures.addForAddress(from, queue.roundOf(FailedLogins.networkOf(from)));
                    if (wrongNow.size() == WRONG_MAX) wrongNow.clear();
                    wrongNow.add(memo);
                } else {
                    known.put(memo, found);
                }
                answer.accept(found == null ? Result.WRONG : Result.RIGHT);
            };
        });
        if (!queue.add(FailedLogins.networkOf(from), task)) answer.accept(Result.BUSY);
    }

    /// Runs slow work on the thread of the checks.
    ///
    /// @param done told the result on the loop
    /// @return false if too many checks are waiting; nothing happens then
    <T> boolean compute(Supplier<T> work, Consumer<? super T> done) {
        return queue.add(this, new HashingQueue.Task(() -> true, () -> {
            var result = work.get();
            return () -> done.accept(result);
        }));
    }

    private static @Nullable PasswordHash match(List<PasswordHash> hashes, String digest) {
        for (var hash : hashes)
            if (hash.matches(digest)) return hash;
        if (hashes.isEmpty()) PasswordHash.of(digest);
        return null;
    }

    /// Returns the stored hash of a password that was checked before; null if it was not.
    @Nullable
    PasswordHash known(String name, byte[] password) {
        return known.get(memo(name, password));
    }

    boolean isKnownWrong(String name, byte[] password) {
        return !wrong.isEmpty() && wrong.contains(memo(name, password));
    }

    boolean isChecking(String name, byte[] password) {
        return running.containsKey(memo(name, password));
    }

    /// Called when the users have changed. Forgets the passwords that are not stored any more, and the wrong ones.
    void retain(List<User> users) {
        // A later login must not join a check against the old passwords.
        running.clear();
        wrong = new HashSet<>();
        var stored = users.stream().flatMap(user -> user.passwords().stream())
                .collect(Collectors.toSet());
        known.values().removeIf(hash -> !stored.contains(hash));
    }

    private Bytes memo(String name, byte[] password) {
        try {
            var mac = reusedMac;
            if (mac == null) {
                mac = Mac.getInstance("HmacSHA256");
                mac.init(key);
                reusedMac = mac;
            }
            mac.update(name.getBytes(UTF_8));
            mac.update((byte) 0);
            return Bytes.wrap(mac.doFinal(password));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("Java has no HMAC", missing);
        }
    }

    @Override
    public void close() {
        queue.close();
    }
}
