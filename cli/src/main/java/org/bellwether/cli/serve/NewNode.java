package org.bellwether.cli.serve;

import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.server.config.ServerConfig;

/// The options of a node that has `--join` and an empty data directory.
///
/// @param config with both addresses
/// @param name   empty to let the cluster choose one
/// @param voters of a cluster that this node creates, unless the cluster file sets them
/// @param isDropIn whether such a cluster gets the settings of `--drop-in`
record NewNode(ServerConfig config, String name, Contacts contacts, BootstrapOptions options,
        int voters, boolean isDropIn) {
    NewNode {
        if (contacts.isSecure()) config = config.withAnyAddress();
        if (options.isEnabled() && contacts.isInvited()) {
            throw new Failure(Exit.USAGE,
                    "--bootstrap needs --ca-key-file in place of a join token");
        }
    }

    NewNode withDropIn() {
        return new NewNode(config, name, contacts, options, voters, true);
    }

    /// Returns its name in a cluster that it creates.
    String nameAsFirst() {
        return name.isEmpty() ? "n1" : name;
    }
}
