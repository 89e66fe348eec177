package org.bellwether.cli.membership;

import org.bellwether.api.Address;
import org.bellwether.cli.client.ClusterStatus;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.ServerProblem;
import org.bellwether.cli.login.NodeOptions;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "upgrade",
        description = {
                "Finishes a rolling upgrade by raising the cluster version.",
                "Run it once every node runs the new binary. After that, a rollback to the previous binary is impossible. Without this command, the version is raised automatically after a day."})
public final class UpgradeCommand implements Runnable {
    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        var status = ClusterStatus.of(nodes.client().ask(Call.get("/v1/cluster")));
        var leader = status.find(status.leaderName());
        if (leader == null)
            throw new Failure(Exit.UNAVAILABLE, "no leader is known: nothing was changed");
        var client = nodes.clientOf(Address.parse(leader.http()));
        var answer = client.ask(Call.of("POST", "/v1/cluster/upgrade"));
        if (answer.status() == 404) {
            throw new Failure(Exit.NO,
                    leader.name() + " is the leader, and runs an older binary: start the"
                            + " new one there first; nothing was changed");
        }
        if (answer.status() != 200) throw ServerProblem.failure(answer);
        var rules = ClusterStatus.of(client.ask(Call.get("/v1/cluster"))).rules();
        System.out.println("version " + (rules == null ? "?" : rules.version())
                + " of the rules is in effect");
    }
}
