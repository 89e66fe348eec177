package org.bellwether.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Free ports for servers that must know them before they start. Each test process locks a block of ports of its
/// own, so that tests that run at the same time never take the port of a node that is just restarting. The blocks
/// are below the range from which the kernel serves outgoing connections.
public final class Ports {
    private static final int LOWEST = 12_000;
    private static final int BLOCKS = 38;
    private static final int BLOCK_PORTS = 500;
    /// A lock on one byte of a file, whose position is the number of the block. It ends with this process.
    private static final FileLock BLOCK = lockBlock();

    private static int next;

    private Ports() {}

    /// Returns the first of `count` free ports in a row.
    public static synchronized int row(int count) {
        for (int i = 0; i < 2 * BLOCK_PORTS; i++) {
            if (next + count > BLOCK_PORTS) next = 0;
            int first = LOWEST + (int) BLOCK.position() * BLOCK_PORTS + next++;
            if (!areFree(first, count)) continue;
            next += count - 1;
            return first;
        }
        throw new AssertionError("no free ports");
    }

    private static FileLock lockBlock() {
        // The same file for all test runs on this machine, whatever their temporary directories are.
        var file = Path.of("/tmp/bellwether-test-ports");
        try {
            var channel = FileChannel.open(file, StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
            for (int i = 0; i < BLOCKS; i++) {
                var lock = channel.tryLock(i, 1, false);
                if (lock != null) return lock;
            }
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
        throw new AssertionError(BLOCKS + " test processes run already");
    }

    private static boolean areFree(int first, int count) {
        for (int port = first; port < first + count; port++) {
            if (!isFree(port)) return false;
        }
        return true;
    }

    public static boolean isFree(int port) {
        try (var probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
