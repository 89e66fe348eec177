package org.bellwether.cli.moving;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.bellwether.api.Address;
import org.bellwether.api.Bytes;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.client.ClusterStatus;
import org.bellwether.daemon.client.Credentials;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.login.NodeOptions;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.bellwether.etcd.importing.EtcdImport;
import org.bellwether.etcd.importing.GatewayClient;
import org.bellwether.transfer.importing.ImportState;
import org.bellwether.transfer.resp.Endpoint;
import org.bellwether.transfer.resp.RespSocket;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Finds the Redis ports or the etcd ports of a cluster, and the login for them.
final class ClusterPorts {
    @Option(names = "--resp", paramLabel = "URL",
            description = "Redis URL of the cluster, such as redis://:PASSWORD@HOST:6401, with commas between hosts (default: discovered through --node).")
    private @Nullable String url;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    /// @throws Failure if no node has such a port
    List<Endpoint> find() {
        var credentials = nodes.login().credentials();
        var trust = credentials.tls();
        if (url != null) {
            var given = SourceOptions.parse(url);
            var tls = given.hasTls()
                    ? tlsOf(trust == null ? ClientTls.ofPublicAuthorities() : trust)
                    : null;
            var account = given.account().password().isEmpty() && given.hasTls()
                    ? accountsOf(credentials).getFirst()
                    : given.account();
            return given.hosts().stream().map(host -> new Endpoint(host, tls, account)).toList();
        }
        var status = status();
        var ports = portsOf(status, ClusterStatus.Row::resp);
        if (ports.isEmpty()) {
            throw new Failure(Exit.USAGE,
                    "no node has a port for Redis clients, which this needs; start one with --resp");
        }
        if (!status.hasAuthority() || trust == null)
            return ports.stream().map(it -> new Endpoint(it, null, Endpoint.Account.NONE)).toList();
        var tls = tlsOf(trust);
        var account = acceptedAccount(ports.getFirst(), tls, accountsOf(credentials));
        return ports.stream().map(it -> new Endpoint(it, tls, account)).toList();
    }

    /// @throws Failure if the user has named the cluster by its Redis port
    NodeOptions http() {
        if (url == null) return nodes;
        throw new Failure(Exit.USAGE, "JSON lines are exported over HTTP; use --node, not --resp");
    }

    private ClusterStatus status() {
        return ClusterStatus.of(nodes.client().ask(NodeClient.Call.get("/v1/cluster")));
    }

    /// Returns that of the leader first.
    private static List<Address> portsOf(ClusterStatus status,
            Function<ClusterStatus.Row, String> address) {
        return status.members().stream()
                .sorted(Comparator.comparing(row -> !row.id().equals(status.leader()))).map(address)
                .filter(text -> !text.isEmpty()).map(Address::parse).toList();
    }

    /// Returns null if the cluster imports nothing.
    @Nullable
    ImportState importState() {
        return hasOnlyEtcdPorts() ? EtcdImport.stateOf(requireEtcd()) : ImportState.of(find());
    }

    /// @return the last state of the import; null if there was none
    @Nullable
    ImportState cancelImport() {
        return hasOnlyEtcdPorts() ? EtcdImport.cancel(requireEtcd()) : ImportState.cancel(find());
    }

    private boolean hasOnlyEtcdPorts() {
        if (url != null) return false;
        var status = status();
        return portsOf(status, ClusterStatus.Row::resp).isEmpty()
                && !portsOf(status, ClusterStatus.Row::etcd).isEmpty();
    }

    /// @throws Failure if no node has such a port
    GatewayClient requireEtcd() {
        var status = status();
        var ports = portsOf(status, ClusterStatus.Row::etcd);
        if (ports.isEmpty()) {
            throw new Failure(Exit.USAGE,
                    "no node has a port for etcd clients, which this needs; start one with --etcd");
        }
        var credentials = nodes.login().credentials();
        var trust = credentials.tls();
        if (!status.hasAuthority() || trust == null)
            return new GatewayClient(ports, null, List.of());
        return new GatewayClient(
                trust.isOfCluster() ? ports.stream().map(ClusterPorts::byNumber).toList() : ports,
                trust,
                accountsOf(credentials).stream()
                        .map(account -> Map.entry(account.user(), account.password().toUtf8()))
                        .toList());
    }

    /// See [ClientTls#isOfCluster].
    private static Address byNumber(Address port) {
        try {
            return new Address(InetAddress.getByName(port.host()).getHostAddress(), port.port());
        } catch (UnknownHostException unknown) {
            return port;
        }
    }

    static Endpoint.Tls tlsOf(ClientTls trust) {
        return new Endpoint.Tls(trust.context(),
                trust.isOfCluster() ? ClientTls.SERVER_NAME : null);
    }

    /// A password file can be read in several ways, each of which is an account.
    private static List<Endpoint.Account> accountsOf(Credentials credentials) {
        var accounts = credentials.authorizations().stream().map(header -> {
            var login = Base64.getDecoder().decode(header.substring(header.indexOf(' ') + 1));
            int colon = new String(login, ISO_8859_1)
                    .indexOf(':');
            return new Endpoint.Account(new String(login, 0, colon, UTF_8),
                    Bytes.wrap(Arrays.copyOfRange(login, colon + 1, login.length)));
        }).toList();
        return accounts.isEmpty() ? List.of(Endpoint.Account.NONE) : accounts;
    }

    private static Endpoint.Account acceptedAccount(Address port, Endpoint.Tls tls,
            List<Endpoint.Account> accounts) {
        for (var account : accounts.subList(0, accounts.size() - 1)) {
            try (var _ = RespSocket.open(new Endpoint(port, tls, account))) {
                return account;
            } catch (IOException refused) {
                // The next one is tried, and the last one's error is reported by its first use.
            }
        }
        return accounts.getLast();
    }
}
