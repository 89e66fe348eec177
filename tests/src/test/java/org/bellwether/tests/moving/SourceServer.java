package org.bellwether.tests.moving;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.bellwether.testing.Await;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.Terminal;
import org.bellwether.transport.Ports;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/// A real Redis or Valkey on loopback.
final class SourceServer implements AutoCloseable {
    /// Debian's server.
    static final String USUAL = "redis-server";

    final int port = Ports.row(1);
    final Path dir;
    private final String program;
    private final String[] arguments;
    private BellProcess process;

    /// @param options begin with a file of options if the program needs one
    SourceServer(String program, Path parent, String... options) throws IOException {
        this(program, parent, null, options);
    }

    private SourceServer(String program, Path parent, @Nullable Path file, String[] options)
            throws IOException {
        assumeTrue(program.startsWith("/") || Terminal.has(program), program + " is not installed");
        dir = Files.createDirectories(parent.resolve("redis-" + port));
        if (file != null) Files.copy(file, dir.resolve("dump.rdb"));
        this.program = program;
        arguments = Stream.concat(Stream.of(options), Stream.of("--port", "" + port, "--bind",
                "127.0.0.1", "--dir", dir.toString())).toArray(String[]::new);
        launch();
    }

    private void launch() {
        process = BellProcess.startAs(List.of(program), arguments);
        Await.until(process::text, this::answers);
    }

    /// Kills the server, and starts it with what it has saved.
    void restart() {
        process.close();
        launch();
    }

    /// Returns when the server is a replica with all keys of its primary.
    void follow(int primaryPort) {
        try (var client = connect()) {
            client.replicaof("127.0.0.1", primaryPort);
            Await.until(this::log, () -> client.info().contains("master_link_status:up"));
        }
    }

    /// Lets the server choose its successor, which must be this replica.
    void failOverTo(SourceServer replica) {
        try (var client = connect(); var successor = replica.connect()) {
            client.failover();
            Await.until(this::log, () -> successor.info().contains("role:master"));
        }
    }

    /// Starts a server that keeps a long backlog, and saves only on request.
    static SourceServer start(String program, Path parent, String... options) throws IOException {
        return new SourceServer(program, parent,
                Stream.concat(Stream.of("--save", "", "--repl-backlog-size", "64mb",
                        "--repl-diskless-sync-delay", "0"), Stream.of(options))
                        .toArray(String[]::new));
    }

    /// Starts a server that loads a file.
    static SourceServer startFrom(String program, Path parent, Path file) throws IOException {
        return new SourceServer(program, parent, file, new String[]{"--save", ""});
    }

    /// Returns the program that a variable names. conda-forge has `redis-server` and `valkey-server` in
    /// several versions.
    static String named(String variable) {
        var program = System.getenv(variable);
        assumeTrue(program != null, variable + " names no server");
        return Objects.requireNonNull(program);
    }

    private boolean answers() {
        try (var client = connect()) {
            return client.ping() != null;
        } catch (JedisConnectionException notYet) {
            return false;
        } catch (JedisDataException refused) {
            return !String.valueOf(refused.getMessage()).startsWith("LOADING");
        }
    }

    Jedis connect() {
        return new Jedis("127.0.0.1", port, Await.TIMEOUT_MILLIS);
    }

    String url() {
        return "redis://127.0.0.1:" + port;
    }

    String log() {
        return process.text();
    }

    @Override
    public void close() {
        process.close();
    }
}
