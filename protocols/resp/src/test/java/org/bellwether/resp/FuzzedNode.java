package org.bellwether.resp;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.bellwether.api.Address;

/// A node in its own process. It prints its port, exits at the end of its standard input, and prints the used heap in bytes
/// for every line that it reads.
public final class FuzzedNode {
    private FuzzedNode() {}

    /// @param args the directory of the log; none for a log in memory
    public static void main(String[] args) throws Exception {
        try (var node = args.length == 0 ? new RealNode() : new RealNode(Path.of(args[0]))) {
            serve(node.address);
        }
    }

    private static void serve(Address address) throws Exception {
        System.out.println(address.port());
        for (int read = System.in.read(); read >= 0; read = System.in.read()) {
            if (read == '\n') System.out.println(usedBytes());
        }
    }

    /// The used heap after a garbage collection.
    private static long usedBytes() {
        var memory = ManagementFactory.getMemoryMXBean();
        // The second collection frees objects that the first one has released.
        memory.gc();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }
}
