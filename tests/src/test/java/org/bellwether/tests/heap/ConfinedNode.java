package org.bellwether.tests.heap;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.bellwether.api.Address;
import org.bellwether.server.config.MemoryLimit;
import org.bellwether.server.config.StorageKind;
import org.bellwether.testing.SocketSetup;
import org.bellwether.tests.harness.BellProcess;
import org.bellwether.tests.harness.BellProgram;
import org.bellwether.tests.harness.ControlGroup;
import org.bellwether.transport.Ports;
import org.jspecify.annotations.Nullable;

/// A node with the JVM flags of `./bell`, in a cgroup of exactly its `--memory-limit`.
final class ConfinedNode implements AutoCloseable {
    enum Port {
        HTTP, RESP, ETCD, PEER
    }

    final BellProcess process;
    final ControlGroup group;
    private final Map<Port, Address> addresses = new EnumMap<>(Port.class);
    private long peakBytes;

    /// @param first null to create the cluster
    ConfinedNode(Path dir, long limitBytes, StorageKind storage, @Nullable ConfinedNode first)
            throws IOException {
        this(dir, new ControlGroup(dir.getFileName().toString(), limitBytes), storage,
                first == null ? List.of("--new") : first.joinOptions());
    }

    /// @param group   is closed with this node
    /// @param options of `bell serve`, with `--new` or [#joinOptions]
    ConfinedNode(Path dir, ControlGroup group, StorageKind storage, List<String> options) {
        this.group = group;
        long limitBytes = group.limitBytes;
        var command = new ArrayList<>(group.prefix());
        command.addAll(List.of(BellProgram.JAVA, "@../build/node.flags"));
        command.addAll(SocketSetup.jvmFlags());
        command.addAll(List.of("--enable-native-access=ALL-UNNAMED",
                "-Xmx" + MemoryLimit.heapBytes(limitBytes, storage), "-cp",
                System.getProperty("java.class.path"), BellProgram.MAIN_CLASS));
        var arguments = new ArrayList<>(List.of("serve", "--dir", dir.toString(), "--memory-limit",
                (limitBytes >> 20) + "m", "--storage", storage.label(), "--resp-flush"));
        arguments.addAll(options);
        int number = Ports.row(Port.values().length);
        for (var port : Port.values()) {
            addresses.put(port, new Address("127.0.0.1", number++));
            arguments.addAll(
                    List.of("--" + port.name().toLowerCase(Locale.ROOT), address(port).toString()));
        }
        process = BellProcess.startAs(command, arguments.toArray(String[]::new));
    }

    /// Returns the options with which another node joins this one.
    List<String> joinOptions() {
        return List.of("--join", address(Port.HTTP).toString());
    }

    Address address(Port port) {
        return Objects.requireNonNull(addresses.get(port));
    }

    /// Returns the most memory that a call of this method has seen.
    long peakBytes() throws IOException {
        peakBytes = Math.max(peakBytes, group.anonymousBytes());
        return peakBytes;
    }

    /// Returns the terms that had a leader. A replica logs the same one again after a lost contact.
    static List<String> termsOf(List<ConfinedNode> nodes) {
        var lines = nodes.stream().flatMap(node -> node.process.lines().stream())
                .filter(line -> line.contains(" leads in term "))
                .map(line -> line.substring(line.indexOf(" in term "))).distinct().toList();
        assertNotEquals(List.of(), lines);
        return lines;
    }

    @Override
    public void close() throws IOException {
        process.close();
        group.close();
    }
}
