package org.bellwether.server.resp.scripts;

import java.util.List;
import org.bellwether.api.KeyValueStore;
import org.bellwether.redis.command.CommandTable;
import org.bellwether.server.resp.connection.ServedCommand;
import org.bellwether.server.resp.pubsub.Channels;
import org.bellwether.server.security.ClusterSecurity;

/// The parts of a node that the commands of a script use.
///
/// @param channels one for each Redis port
public record ScriptHost(KeyValueStore store, ClusterSecurity security,
        CommandTable<ServedCommand> commands,
        List<Channels> channels) {}
