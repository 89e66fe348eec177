package org.bellwether.tests.moving;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.bellwether.cli.Typed;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.transport.Ports;
import org.junit.jupiter.api.Test;

class ImportOptionsTest {
    @Test
    void anOptionBeforeTheSubcommandCounts() {
        var node = "127.0.0.1:" + Ports.row(1);
        var said = Typed.run(Exit.UNAVAILABLE, "import", "--node", node, "status");
        assertTrue(said.contains(node + " cannot be reached"), said);
    }
}
