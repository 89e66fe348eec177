package org.bellwether.cli.moving;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import org.bellwether.archive.importing.ImportState;
import org.bellwether.archive.resp.RespSocket;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.redis.dump.RdbFormat;
import org.bellwether.redis.rdb.RdbFormatException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "export",
        description = {
                "Exports a snapshot to an RDB file for Redis or Valkey.",
                "The snapshot is consistent, and has all keys and functions."})
public final class ExportCommand implements Runnable {
    @Parameters(paramLabel = "FILE", description = "The RDB file. It must not exist.")
    private Path file = Path.of("");

    @Option(names = "--for", paramLabel = "SERVER",
            description = "The oldest server that must load the file: redis-6.2, redis-7.0 (the default, also for Valkey), redis-7.4 or valkey-9. Only the last two keep the TTLs of hash fields.")
    private String server = RdbFormat.REDIS_7_0.toString();

    @Mixin
    private ClusterPorts cluster = new ClusterPorts();

    @Override
    public void run() {
        var format = ExportFile.formatFor(server);
        if (Files.exists(file))
            throw new Failure(Exit.USAGE, file + " already exists; nothing was changed");
        var reasons = new ArrayList<String>();
        for (var port : cluster.find()) {
            try (var node = RespSocket.open(port)) {
                var before = importOf(node);
                ExportFile.receive(node, format, file).report(file);
                warnOf(before);
                return;
            } catch (IOException | UncheckedIOException | RdbFormatException failed) {
                reasons.add(port + ": " + failed.getMessage());
            }
        }
        throw new Failure(Exit.UNAVAILABLE, "no export: " + String.join("; ", reasons)
                + ". If a node reports corruption and no healthy one is left, stop it; `bell backup"
                + " FILE --dir DIR --partial` saves what is readable");
    }

    private static ImportState importOf(RespSocket node) throws IOException {
        return ImportState.parse(RespSocket.text(node.call("IMPORT", "STATE")));
    }

    private static void warnOf(ImportState state) {
        if (state.source().isEmpty()) return;
        System.err.println("bell: an import is unfinished, so the file has " + state.contents()
                + (state.staged().isEmpty()
                        ? ""
                        : ", and parts of the next copy in the databases " + state.staged()));
    }
}
