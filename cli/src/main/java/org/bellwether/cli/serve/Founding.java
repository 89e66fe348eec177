package org.bellwether.cli.serve;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Address;
import org.bellwether.api.Outcome;
import org.bellwether.api.Outcome.Busy;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.SecurityRecord;
import org.bellwether.cli.client.HostNames;
import org.bellwether.cli.client.NodeClient.Answer;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.client.ServerProblem;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.FailureReason;
import org.bellwether.frontend.security.Authority;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.WaitingNode;
import org.bellwether.server.config.ServerConfig;
import org.bellwether.server.config.StartException;
import org.bellwether.server.folder.Bootstrap;
import org.bellwether.server.folder.Bootstrap.Founder;
import org.jspecify.annotations.Nullable;

/// Creates a cluster when `bell init` asks this node to, but only if all nodes in `--join` are running
/// and wait for a cluster, too. So a node that has lost its disk never creates a second cluster
/// beside that of the others, and `bell init` succeeds only once.
///
/// @param name     the name of this node in the new cluster
/// @param contacts the nodes in `--join`, which may include this one
/// @param id       identifies this node
record Founding(ServerConfig config, String name, Contacts contacts,
        UUID id) implements WaitingNode.FirstNode {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public @Nullable Authority authority() {
        return contacts.authority();
    }

    @Override
    public @Nullable String adminPassword() {
        return contacts.adminPassword();
    }

    @Override
    public Outcome found(@Nullable String password) {
        for (var node : HostNames.expand(contacts.nodes())) {
            var refusal = refusalBecauseOf(node);
            if (refusal != null) return refusal;
        }
        try {
            var addresses = config.newNodeAddresses();
            Bootstrap.createCluster(List.of(new Founder(config.dir(), name, addresses.http(),
                    addresses.peer(), addresses.resp())), Bootstrap.VOTERS_TARGET,
                    security(password));
            return new Outcome.Applied(Result.Done.DONE, Revision.NONE);
        } catch (StartException broken) {
            return unavailable(FailureReason.of(broken));
        }
    }

    /// The other nodes have the key of the authority, so there is no invitation.
    private SecurityRecord security(@Nullable String password) {
        return password == null
                ? SecurityRecord.NONE
                : InitialSecurity.create(authority(), password, true, System.currentTimeMillis())
                        .withoutInvitation();
    }

    private @Nullable Outcome refusalBecauseOf(Address node) {
        Answer answer;
        try {
            answer = contacts.clientOf(node, TIMEOUT).ask(Call.get(InitCommand.PATH));
        } catch (Failure unreachable) {
            return unavailable("all nodes in --join must run, because one may belong to a cluster"
                    + " already: " + unreachable.getMessage());
        }
        if (answer.status() != 200) {
            return conflict("there is a cluster already, which this node joins by itself: "
                    + ServerProblem.of(answer) + " (" + node + ")");
        }
        var state = NodeJson.object(answer.body());
        boolean isOther = !NodeJson.text(state, "waiting_id").equals(id.toString());
        return isOther && Boolean.TRUE.equals(state.get("founding"))
                ? conflict(node + " is creating a cluster at the moment")
                : null;
    }

    private static Outcome conflict(String why) {
        return new Outcome.Refused(new Refusal.Conflict(why));
    }

    private static Outcome unavailable(String why) {
        return new Outcome.Overloaded(Busy.NOT_READY, why);
    }
}
