package org.bellwether.bench.run;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// Starts PostgreSQL for BullMQ, with settings for a server that does nothing else.
final class PostgresServers implements AutoCloseable {
    static final int POOL = 20;
    private static final Duration START_MAX = Duration.ofMinutes(1);
    private static final List<String> SETTINGS = List.of("--listen_addresses=127.0.0.1",
            "--unix_socket_directories=", "--shared_buffers=1GB", "--max_wal_size=8GB",
            "--checkpoint_timeout=30min", "--random_page_cost=1.1", "--jit=off",
            "--max_connections=200");

    private final Launcher launcher;
    private final List<Process> started = new ArrayList<>();
    /// PostgreSQL does not run as root.
    private final List<String> asUser = System.getProperty("user.name").equals("root")
            ? List.of("setpriv", "--reuid=nobody", "--regid=65534", "--clear-groups")
            : List.of();

    PostgresServers(Launcher launcher) {
        this.launcher = launcher;
    }

    static boolean canRun() {
        return Stream.of("postgres", "initdb", "pg_basebackup", "psql")
                .allMatch(Launcher::isInstalled);
    }

    ServerGroup alone(String name) {
        int port = launcher.newPorts();
        return group(name, port, startPrimary(port, List.of()));
    }

    /// A commit waits until the standby has synced it.
    ServerGroup withStandby(String name) {
        int port = launcher.newPorts();
        var primary = startPrimary(port, List.of("--synchronous_standby_names=*"));
        var data = newDirectory();
        launcher.run(asUser, "pg_basebackup", login(port), "-D", data, "--write-recovery-conf",
                "--checkpoint=fast");
        var standby = start(data, port + 1, List.of());
        Polling.await("the standby", START_MAX, () -> launcher
                .run("psql", login(port), "-XAtc", "SELECT sync_state FROM pg_stat_replication")
                .strip().equals("sync"));
        return group(name, port, primary, standby);
    }

    private Process startPrimary(int port, List<String> settings) {
        var data = newDirectory();
        launcher.run(asUser, "initdb", "-D", data, "-U", "postgres", "--auth=trust", "--locale=C",
                "--encoding=UTF8");
        return start(data, port, settings);
    }

    private Process start(Path data, int port, List<String> settings) {
        var server = launcher.start(asUser, "postgres", "-D", data, "-p", port, SETTINGS, settings);
        started.add(server.process());
        Polling.await("PostgreSQL", START_MAX, () -> {
            if (!server.process().isAlive()) throw new IllegalStateException(server.output());
            return server.output().contains("ready to accept");
        });
        return server.process();
    }

    private Path newDirectory() {
        var directory = launcher.newFolder();
        if (!asUser.isEmpty()) {
            launcher.run("chmod", "o+x", directory.resolve(".."));
            launcher.run("chown", "nobody", directory);
        }
        return directory;
    }

    private static List<String> login(int port) {
        return List.of("-h", "127.0.0.1", "-p", Integer.toString(port), "-U", "postgres");
    }

    private static ServerGroup group(String name, int port, Process... servers) {
        return new ServerGroup(name, port, List.of(servers), false);
    }

    /// Stops the servers cleanly, because killed ones leave their shared memory behind.
    @Override
    public void close() {
        for (var server : started) {
            server.destroy();
            server.onExit().completeOnTimeout(server, START_MAX.toSeconds(), TimeUnit.SECONDS)
                    .join();
        }
    }
}
