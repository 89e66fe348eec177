package org.bellwether.daemon.serve;

import java.nio.file.Path;
import java.util.Map;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.daemon.login.NodeOptions;
import org.bellwether.daemon.options.DropInOption;
import org.bellwether.daemon.options.PasswordFile;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "init",
        description = {
                "Bootstraps a cluster from nodes that wait with --join.",
                "The node at --node becomes the first node, and the others join automatically. All nodes listed in --join must be running, and none may belong to a cluster."})
public final class InitCommand implements Runnable {
    static final String PATH = "/v1/cluster/init";

    @Option(names = "--admin-password-file", paramLabel = "FILE",
            description = "For nodes with --ca-key-file: read the password of the user admin from the first line of this file (default: the password that the node was started with, or a generated one).")
    private @Nullable Path passwordFile;

    @Mixin
    private DropInOption dropIn = new DropInOption();

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        try {
            init();
        } catch (Failure failed) {
            if (failed.exitCode() != Exit.UNKNOWN || passwordFile != null) throw failed;
            throw new Failure(Exit.UNKNOWN,
                    failed.getMessage() + "\nif the node has generated a password, it is in "
                            + ClusterCreation.PASSWORD_FILE + " in its data directory");
        }
    }

    private void init() {
        var target = dropIn.isGiven() ? PATH + "?drop_in" : PATH;
        var answer = nodes.client().ask(passwordFile == null
                ? Call.of("POST", target)
                : Call.json("POST", target,
                        Map.of("password", PasswordFile.newPassword(passwordFile))));
        var password = NodeJson.text(NodeJson.object(answer), "password");
        System.out.println(answer.header(NodeHttp.NODE_HEADER) + " (" + answer.node()
                + ") has created a cluster; the other nodes join by themselves");
        if (!password.isEmpty())
            System.out.println("shown only once: " + SecurityOptions.describeAdmin(password));
    }
}
