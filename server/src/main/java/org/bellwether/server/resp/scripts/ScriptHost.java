package org.bellwether.server.resp.scripts;

import java.util.List;
import org.bellwether.api.KeyValueStore;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.server.resp.connection.Cursors;
import org.bellwether.server.resp.connection.ServedCommand;
import org.bellwether.server.resp.connection.ServerState;
import org.bellwether.server.security.ClusterSecurity;

/// The parts of a node that the commands of a script use.
///
/// @param ports   the node's Redis ports
/// @param cursors of the scans in all scripts
public record ScriptHost(KeyValueStore store, ClusterSecurity security,
        CommandTable<ServedCommand> commands,
        List<ServerState> ports, Cursors cursors) {
    /// Returns the memory that the clients of this node hold.
    long clientBytes() {
        return ports.isEmpty() ? 0 : ports.getFirst().memory().bytesOfAllPorts();
    }
}
