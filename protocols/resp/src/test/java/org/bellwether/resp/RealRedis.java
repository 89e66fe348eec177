package org.bellwether.resp;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.bellwether.api.Address;
import org.bellwether.transport.Ports;
import org.jspecify.annotations.Nullable;

/// A `redis-server` without persistence.
public final class RealRedis implements AutoCloseable {
    private final Process process;
    final Address address;

    /// Starts Redis 7.4, the version that a node reports.
    ///
    /// @param dir for its log
    public RealRedis(Path dir) throws IOException {
        this(dir, Objects.requireNonNull(version7(), "TEST_REDIS_7"));
    }

    public RealRedis(Path dir, String program) throws IOException {
        int port = Ports.row(1);
        address = new Address("127.0.0.1", port);
        process = new ProcessBuilder(program, "--port", Integer.toString(port), "--bind",
                "127.0.0.1", "--save", "", "--dir", dir.toString())
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("redis.log").toFile()).start();
        while (!isListening()) {
            if (!process.isAlive()) throw new IOException("redis-server ended");
        }
    }

    /// Returns the program of Redis 8.8, which the variable `TEST_REDIS_8` names; null without it.
    /// `.ci/run redis` installs it.
    public static @Nullable String version8() {
        return System.getenv("TEST_REDIS_8");
    }

    public static boolean hasVersion8() {
        return version8() != null;
    }

    /// Returns the program of Redis 7.4, which the variable `TEST_REDIS_7` names; null without it.
    /// `.ci/run` installs it.
    public static @Nullable String version7() {
        return System.getenv("TEST_REDIS_7");
    }

    /// The condition of [NeedsRedis].
    public static boolean hasVersion7() {
        return version7() != null;
    }

    private boolean isListening() throws IOException {
        try (var _ = new Socket(address.host(), address.port())) {
            return true;
        } catch (ConnectException notYet) {
            LockSupport.parkNanos(1_000_000);
            return false;
        }
    }

    public RespClient connect() throws IOException {
        return new RespClient(address);
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            process.waitFor();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
