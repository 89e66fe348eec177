package org.bellwether.cli.security;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Function;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.api.Limits;
import org.bellwether.client.connection.NodeHttp;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.client.ClusterStatus.Row;
import org.bellwether.daemon.client.NodeClient.Call;
import org.bellwether.daemon.login.NodeOptions;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.frontend.security.User;
import org.bellwether.frontend.tls.InitialSecurity;
import org.bellwether.server.directory.AccessFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "connect",
        description = {
                "Prints connection examples for tools and client libraries.",
                "Covers curl, the Java client, redis-cli, etcdctl and common libraries. The examples list several nodes, and contain no password."})
public final class ConnectCommand implements Runnable {
    @Parameters(paramLabel = "USER", arity = "0..1",
            description = "The user name in the examples (default: --user, or admin).")
    private String user = "";

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        var answer = nodes.client().ask(Call.get("/v1/cluster"));
        var status = ClusterStatus.of(answer);
        if (status.find(answer.header(NodeHttp.NODE_HEADER)) == null)
            throw new Failure(Exit.UNAVAILABLE, answer.node() + " has not joined its cluster yet");
        var lines = new ClientLines(addresses(status, Row::http).toList(),
                addresses(status, Row::resp).map(Address::parse).toList(),
                addresses(status, Row::etcd).toList());
        System.out.print(status.hasAuthority()
                ? lines.forSecureCluster(user(), authorities())
                : lines.forOpenCluster());
        if (lines.resp().isEmpty()) System.out.println("# no node has a port for Redis clients");
    }

    /// Returns those of the voters first, which stay longest. Clients try them in this order.
    private static Stream<String> addresses(ClusterStatus status, Function<Row, String> port) {
        return status.members().stream()
                .sorted(Comparator.comparing((Row row) -> !row.voter())
                        .thenComparing(row -> !row.up()))
                .map(port).filter(address -> !address.isEmpty() && !address.endsWith(":0"))
                .distinct().limit(Limits.VOTERS_MAX);
    }

    private String user() {
        var name = Stream.of(user, nodes.login().user(), InitialSecurity.ADMIN)
                .filter(each -> !each.isEmpty()).findFirst().orElseThrow();
        if (!User.isName(name)) throw new Failure(Exit.USAGE, "no user can have this name");
        return name;
    }

    private Path authorities() {
        var file = nodes.login().authorities();
        return file == null ? Path.of(AccessFiles.AUTHORITIES) : file.toAbsolutePath().normalize();
    }
}
