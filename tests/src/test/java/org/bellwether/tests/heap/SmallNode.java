package org.bellwether.tests.heap;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.bellwether.api.Address;
import org.bellwether.server.config.MemoryLimit;
import org.bellwether.server.config.StorageKind;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.transport.Ports;

/// A node with `--memory-limit 512m`, and with the heap and the garbage collector that `bell` gives it.
record SmallNode(String name, BellProcess process, Address http,
        Address resp) implements AutoCloseable {
    private static final long LIMIT_BYTES = 512 << 20;

    /// @param how `--new`, or `--join` and an address
    static SmallNode start(Path dir, String name, StorageKind storage, String... how) {
        int port = Ports.row(3);
        var http = new Address("127.0.0.1", port);
        var resp = new Address("127.0.0.1", port + 1);
        var arguments = new ArrayList<>(List.of("serve", "--dir", dir.resolve(name).toString(),
                "--name", name, "--http", http.toString(), "--resp", resp.toString(), "--peer",
                "127.0.0.1:" + (port + 2), "--memory-limit", "512m", "--storage",
                storage.name().toLowerCase(Locale.ROOT)));
        arguments.addAll(List.of(how));
        var jvm = List.of("-XX:-UseSerialGC", "@" + Path.of("../build/node.flags").toAbsolutePath(),
                "-Xmx" + MemoryLimit.heapBytes(LIMIT_BYTES, storage));
        return new SmallNode(name, BellProcess.startWith(jvm, arguments.toArray(String[]::new)),
                http, resp);
    }

    @Override
    public void close() {
        process.close();
    }
}
