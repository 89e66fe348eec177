package org.bellwether.cli.membership;

import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.client.ClusterStatus.Row;
import org.bellwether.daemon.client.MembershipRequests;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.login.NodeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "leave",
        description = {
                "Decommissions the running node at --node.",
                "A leader first transfers leadership. The node then leaves the cluster permanently and exits, and its data directory can be deleted."})
public final class LeaveCommand implements Runnable {
    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        var client = nodes.only();
        var answer = client.ask(Call.get("/v1/cluster"));
        var status = ClusterStatus.of(answer);
        String self = answer.header(NodeHttp.NODE_HEADER);
        // The only voter has no successor yet: the cluster promotes one when the voter is removed.
        long voters = status.members().stream().filter(Row::voter).count();
        if (status.leaderName().equals(self) && voters > 1)
            MembershipRequests.ask(client, Call.of("POST", "/v1/cluster/transfer"));
        MembershipRequests.ask(client,
                Call.of("DELETE", MembershipRequests.MEMBERS + NodeClient.escape(self)));
        System.out.println(self + " has left");
        if (status.hasAuthority()) System.out.println(MembershipRequests.KEEPS_KEY);
    }
}
