package org.bellwether.server.resp.commands;

import java.util.List;
import java.util.stream.Stream;
import org.bellwether.server.resp.cluster.ClusterCommands;
import org.bellwether.server.resp.cluster.LeadershipCommands;
import org.bellwether.server.resp.cluster.SentinelCommands;
import org.bellwether.server.resp.cluster.WaitCommands;
import org.bellwether.server.resp.connection.CommandTable;
import org.bellwether.server.resp.scripts.FunctionCommands;
import org.bellwether.server.resp.scripts.NodeScripts;
import org.bellwether.server.resp.scripts.ScriptCommands;

/// The table of all commands.
public final class AllCommands {
    private AllCommands() {}

    /// Returns a table that belongs to no node.
    public static CommandTable table() {
        return table(new NodeScripts());
    }

    public static CommandTable table(NodeScripts scripts) {
        return new CommandTable(Stream.of(
                ConnectionCommands.rows(), ClientCommands.rows(), StringCommands.rows(),
                StringSetCommands.rows(), KeyCommands.rows(), ExpiryCommands.rows(),
                ScanCommands.rows(),
                ObjectCommands.rows(), TransactionCommands.rows(scripts), PubSubCommands.rows(),
                ServerCommands.rows(), CommandCommand.rows(), ConfigCommand.rows(),
                InfoCommand.rows(scripts), LeadershipCommands.rows(), WaitCommands.rows(),
                ClusterCommands.rows(), SentinelCommands.rows(), AclCommands.rows(),
                ScriptCommands.rows(scripts), FunctionCommands.rows(scripts), HashCommands.rows(),
                ListCommands.rows(), SetCommands.rows(), SortedSetCommands.rows(),
                StreamCommands.rows(), GeoCommands.rows(), BitmapCommands.rows(),
                HyperLogLogCommands.rows(), AnyTypeCommands.rows(), DatabaseCommands.rows())
                .flatMap(List::stream).toList());
    }
}
