package org.bellwether.tests.harness;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;

/// Node.js with the libraries of the lock file in `src/test/npm`, which `.ci/run` installs.
public final class NodeJs {
    private NodeJs() {}

    /// Returns the command that runs a script. Skips the test if the libraries are missing.
    public static List<String> command(Path script) {
        var libraries = System.getenv("TEST_NODE_MODULES");
        assumeTrue(libraries != null,
                "run `npm ci` in tests/src/test/npm, and set TEST_NODE_MODULES to its node_modules");
        return List.of("env", "NODE_PATH=" + libraries, "node", script.toString());
    }
}
