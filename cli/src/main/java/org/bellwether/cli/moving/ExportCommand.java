package org.bellwether.cli.moving;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import org.bellwether.archive.importing.ImportState;
import org.bellwether.archive.resp.KeyCounter;
import org.bellwether.archive.resp.RespInput;
import org.bellwether.archive.resp.RespSocket;
import org.bellwether.archive.resp.SnapshotRequest;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.redis.dump.RdbFileReader;
import org.bellwether.redis.dump.RdbFormat;
import org.bellwether.redis.rdb.RdbFormatException;
import org.bellwether.server.folder.AtomicFile;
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
        var format = RdbFormat.named(server);
        if (format == null)
            throw new Failure(Exit.USAGE,
                    "--for must be one of " + Arrays.toString(RdbFormat.values()));
        if (Files.exists(file))
            throw new Failure(Exit.USAGE, file + " already exists; nothing was changed");
        var reasons = new ArrayList<String>();
        for (var port : cluster.find()) {
            try (var node = RespSocket.open(port)) {
                node.call("REPLCONF", "rdb-format", format);
                var before = importOf(node);
                receive(node, SnapshotRequest.send(node));
                warnOf(before);
                return;
            } catch (IOException | UncheckedIOException | RdbFormatException failed) {
                reasons.add(port + ": " + failed.getMessage());
            }
        }
        throw new Failure(Exit.UNAVAILABLE, "no export: " + String.join("; ", reasons));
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

    /// The file is checked while it arrives, and gets its name when it is whole.
    private void receive(RespSocket node, RespInput.SnapshotStart start) {
        var contents = new KeyCounter();
        var source = node.in().asSource();
        try (var part = AtomicFile.create(file)) {
            var out = Channels.newOutputStream(part.channel());
            var reader = new RdbFileReader((into, at, countMax) -> {
                int count = source.read(into, at, countMax);
                try {
                    out.write(into, at, count);
                } catch (IOException failed) {
                    throw unwritable(failed);
                }
                return count;
            }, start.length(), contents);
            reader.read();
            part.channel().truncate(reader.offset());
            part.commit(false);
            System.out.println("%s: %d keys, %d libraries of functions, %d bytes".formatted(file,
                    contents.keys, contents.libraries, reader.offset()));
        } catch (IOException failed) {
            throw unwritable(failed);
        }
        contents.omissions
                .forEach((what, count) -> System.err.println("bell: " + what.warning(count)));
    }

    private Failure unwritable(IOException why) {
        return new Failure(FailureReason.isWrongName(why) ? Exit.USAGE : Exit.UNAVAILABLE,
                "cannot write " + file + ": " + FailureReason.of(why));
    }
}
