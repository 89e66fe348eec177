package org.bellwether.cli.security;

import java.util.Map;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.frontend.security.Secrets;

/// A random password that `bell` makes itself, so that it is not lost with a node's reply.
final class GeneratedPassword {
    private GeneratedPassword() {}

    /// Adds a password to the fields of a request, unless they have one.
    ///
    /// @return empty if they have one
    static String addTo(Map<String, ? super String> fields) {
        var password = Secrets.random();
        return fields.putIfAbsent("password", password) == null ? password : "";
    }

    /// Returns the answer to the request. Prints the password if the outcome is unknown.
    ///
    /// @param password empty if none was generated
    static Map<?, ?> send(NodeClient client, Call call, String password) {
        try {
            return NodeJson.object(client.ask(call));
        } catch (Failure failed) {
            if (failed.exitCode() == Exit.UNKNOWN && !password.isEmpty())
                System.out.println("if the change takes effect: password " + password);
            throw failed;
        }
    }
}
