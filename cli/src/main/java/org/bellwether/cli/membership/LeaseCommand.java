package org.bellwether.cli.membership;

import org.bellwether.cli.client.MembershipRequests;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.login.NodeOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "lease",
        description = "Switches lease reads on or off for the whole cluster. The leader then serves reads at consistency"
                + " `lease` without a heartbeat round. The clocks of the nodes must run at similar rates, and"
                + " a dead leader is replaced only after an election timeout.")
public final class LeaseCommand implements Runnable {
    @Parameters(paramLabel = "STATE", description = "One of ${COMPLETION-CANDIDATES}.")
    private State state = State.off;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    // The names are the values of the parameter and of the HTTP parameter.
    enum State {
        on, off
    }

    @Override
    public void run() {
        MembershipRequests.ask(nodes.client(), Call.of("PUT", "/v1/cluster/lease?reads=" + state));
        System.out.println("lease reads are " + state);
    }
}
