package org.bellwether.frontend.connections;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/// The file descriptors that the connections of all clients of a node may use together.
///
/// The others belong to the node itself: for the files of RocksDB and of the log, and for links to other nodes. Without this
/// limit, idle connections could use up all of them, and the node would end when it opens its next file.
public final class ClientDescriptors {
    /// The node itself needs fewer than this.
    private static final int OWN_MAX = 1024;
    private static final int TABLES_MAX = 512;
    static final int PER_PORT_MIN = 8;

    private final long processMax;
    private int used;

    /// @param processMax how many file descriptors the process may have, as `ulimit -n` shows it
    ClientDescriptors(long processMax) {
        this.processMax = processMax;
    }

    public static ClientDescriptors ofProcess() {
        return new ClientDescriptors(processMax());
    }

    private static long processMax() {
        long most = ManagementFactory
                .getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                        ? system.getMaxFileDescriptorCount()
                        : Integer.MAX_VALUE;
        // The kernel's "unlimited" is -1 as a signed number.
        return most < 0 ? Integer.MAX_VALUE : most;
    }

    /// Returns how many files RocksDB may keep open, so that they fit into the node's own descriptors.
    public static int tablesMax() {
        return (int) Math.min(TABLES_MAX, own(processMax()) / 2);
    }

    private static long own(long processMax) {
        return Math.min(OWN_MAX, processMax / 2);
    }

    /// Returns how many connections of clients may be open.
    int max() {
        return (int) Math.min(Integer.MAX_VALUE, processMax - own(processMax));
    }

    /// Returns how many sockets a port may accept before it counts or closes them. Until then,
    /// they may use the node's own descriptors.
    int uncountedMax() {
        return (int) own(processMax) / 8;
    }

    /// Whether a port may open no more connections. Each port may have a few in any case, so that an operator reaches the node
    /// although the clients of another port use up the limit.
    boolean isUsedUp(int connectionsOfPort) {
        return used >= max() && connectionsOfPort >= PER_PORT_MIN;
    }

    /// Returns how many more connections may open; negative if ports use their last few.
    int left() {
        return max() - used;
    }

    void take() {
        used++;
    }

    void release() {
        used--;
    }

    /// Explains the limit.
    @Override
    public String toString() {
        return "all clients have %d connections, and the process may open %d files (ulimit -n), of which the node needs %d; raise that limit"
                .formatted(used, processMax, own(processMax));
    }
}
