package org.bellwether.daemon.dev;

import java.net.UnknownHostException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.bellwether.api.Address;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.client.NodeClient.Answer;
import org.bellwether.daemon.terminal.Failure;
import org.jspecify.annotations.Nullable;

/// Asks several nodes in parallel which node leads.
final class LeaderWatch {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final NodeHttp http = NodeHttp.of(null, TIMEOUT);

    /// The combined answer of the nodes.
    ///
    /// @param leader name of the leader of the newest term that has one; empty if no node knows a leader
    /// @param agreed whether every node answered and names this leader
    record Sight(String leader, long term, boolean agreed) {
        static final Sight NONE = new Sight("", 0, false);
    }

    Sight look(List<Address> nodes) {
        var asked = nodes.stream().map(this::ask).toList();
        var heard = asked.stream().map(CompletableFuture::join).filter(Objects::nonNull).toList();
        var best = Sight.NONE;
        for (var status : heard) {
            if (!status.leaderName().isEmpty() && status.term() > best.term())
                best = new Sight(status.leaderName(), status.term(), false);
        }
        var leader = best;
        boolean agreed = heard.size() == nodes.size() && !leader.leader().isEmpty()
                && heard.stream().allMatch(each -> each.leaderName().equals(leader.leader()));
        return new Sight(leader.leader(), leader.term(), agreed);
    }

    /// Whether this node answers as a member of a cluster.
    boolean answers(Address node) {
        return ask(node).join() != null;
    }

    private CompletableFuture<@Nullable ClusterStatus> ask(Address node) {
        try {
            var request = HttpRequest.newBuilder(http.uri(node, "/v1/cluster")).timeout(TIMEOUT);
            return http.sendAsync(request.build(), BodyHandlers.ofByteArray())
                    .handle((response, failure) -> failure == null ? parse(node, response) : null);
        } catch (UnknownHostException unknown) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private static @Nullable ClusterStatus parse(Address node, HttpResponse<byte[]> response) {
        try {
            var answer = new Answer(node, response.statusCode(), response.headers(),
                    response.body());
            return answer.isOfNode() ? ClusterStatus.of(answer) : null;
        } catch (Failure notYet) {
            return null;
        }
    }
}
