package org.bellwether.cli.security;

import static java.util.stream.Collectors.joining;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bellwether.api.Address;
import org.bellwether.daemon.client.NodeClient;
import org.bellwether.daemon.client.NodeJson;
import org.bellwether.text.Shell;

/// The lines that `bell connect` prints for users to paste into their programs.
///
/// Each line names several nodes, so that a program continues when one is lost. Libraries get them as Redis Sentinels,
/// with timeouts: a machine that has lost its power closes no connection. The option `failoverDetector` of ioredis stays off:
/// if its message arrives while the client reconnects, the client ends for good. Lettuce rejects commands while it has no
/// connection: otherwise it keeps them for the dead leader, and then throws an exception that is no `RedisException`.
///
/// @param http the nodes' addresses for HTTP clients
/// @param resp their addresses for Redis clients; empty if no node has one
/// @param etcd their addresses for etcd clients; empty if no node has one
record ClientLines(List<String> http, List<Address> resp, List<String> etcd) {
    private static final Pattern PLACEHOLDER = Pattern.compile("<([a-z ]+)>");

    private static final String OPEN_HTTP = """
            # this cluster is open: no TLS, no users

            # HTTP
            for node in <http nodes>; do curl -fsS -m 10 "http://$node/v1/cluster" && break; done

            # console, for a browser; every node serves it
            http://<first http node>/ui

            # Java (bellwether-client)
            var client = Bellwether.connect(<java http nodes>);
            """;

    private static final String OPEN_ETCD = """

            # etcdctl
            etcdctl --endpoints <etcd nodes> member list
            """;

    private static final String OPEN_REDIS = """

            # redis-cli
            for node in <shell nodes>; do redis-cli -h "${node%:*}" -p "${node##*:}" ping && break; done

            # The libraries use the nodes as Sentinels. Raise their timeout of 10 s above that of your longest blocking command.

            # Python (redis-py)
            nodes = [<python nodes>]
            client = redis.Sentinel(nodes, sentinel_kwargs=dict(socket_timeout=2), socket_timeout=10).master_for("mymaster")

            # Node.js (ioredis)
            const sentinels = [<js nodes>];
            const client = new Redis({sentinels, name: "mymaster", sentinelCommandTimeout: 2000, socketTimeout: 10000});

            # Go (go-redis)
            client := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: []string{<go nodes>}})

            # Java (Lettuce)
            var uri = RedisURI.builder().withSentinelMasterId("mymaster").withTimeout(Duration.ofSeconds(10));
            for (var node : List.of(<java nodes>)) uri.withSentinel(node.withTimeout(Duration.ofSeconds(2)).build());
            var client = RedisClient.create();
            client.setOptions(ClientOptions.builder().disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS).build());
            var connection = MasterReplica.connect(client, StringCodec.UTF8, uri.build());

            # URL. It names one node: to survive its loss, replace the host by a load balancer or a DNS name of all nodes
            redis://<first node>
            """;

    private static final String SECURE_HTTP = """
            # first, type the password of <user>; other machines need a copy of <ca>
            read -rs BELLWETHER_PASSWORD; export BELLWETHER_PASSWORD

            # HTTP
            for node in <http nodes>; do curl -fsS -m 10 --cacert <ca> -u "<user>:$BELLWETHER_PASSWORD" "https://$node/v1/cluster" && break; done

            # console, for a browser; every node serves it
            https://<first http node>/ui

            # Java (bellwether-client)
            var client = Bellwether.builder(<java http nodes>).ca(Path.of(<ca text>)).user("<user>", System.getenv("BELLWETHER_PASSWORD")).connect();
            """;

    private static final String SECURE_ETCD = """

            # etcdctl
            ETCDCTL_PASSWORD="$BELLWETHER_PASSWORD" etcdctl --endpoints <etcd nodes> --cacert <ca> --user <user> member list
            """;

    private static final String SECURE_REDIS = """

            # redis-cli
            for node in <shell nodes>; do REDISCLI_AUTH="$BELLWETHER_PASSWORD" redis-cli --tls --cacert <ca> -h "${node%:*}" -p "${node##*:}" --user <user> ping && break; done

            # The libraries use the nodes as Sentinels. Raise their timeout of 10 s above that of your longest blocking command.

            # Python (redis-py)
            nodes = [<python nodes>]
            login = dict(username="<user>", password=os.environ["BELLWETHER_PASSWORD"], ssl=True, ssl_ca_certs=<ca text>)
            client = redis.Sentinel(nodes, sentinel_kwargs=dict(login, socket_timeout=2), socket_timeout=10, **login).master_for("mymaster")

            # Node.js (ioredis)
            const sentinels = [<js nodes>];
            const username = "<user>", password = process.env.BELLWETHER_PASSWORD, tls = {ca: fs.readFileSync(<ca text>)};
            const client = new Redis({sentinels, name: "mymaster", sentinelCommandTimeout: 2000, socketTimeout: 10000, username, password, tls, sentinelUsername: username, sentinelPassword: password, sentinelTLS: tls, enableTLSForSentinelMode: true});

            # Go (go-redis), with SSL_CERT_FILE=<ca>
            password := os.Getenv("BELLWETHER_PASSWORD")
            client := redis.NewFailoverClient(&redis.FailoverOptions{MasterName: "mymaster", SentinelAddrs: []string{<go nodes>}, Username: "<user>", Password: password, SentinelUsername: "<user>", SentinelPassword: password, TLSConfig: &tls.Config{}})

            # Java (Lettuce)
            var password = System.getenv("BELLWETHER_PASSWORD");
            var uri = RedisURI.builder().withSentinelMasterId("mymaster").withSsl(true).withAuthentication("<user>", password).withTimeout(Duration.ofSeconds(10));
            for (var node : List.of(<java nodes>)) uri.withSentinel(node.withSsl(true).withAuthentication("<user>", password).withTimeout(Duration.ofSeconds(2)).build());
            var client = RedisClient.create();
            client.setOptions(ClientOptions.builder().disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS).sslOptions(SslOptions.builder().trustManager(new File(<ca text>)).build()).build());
            var connection = MasterReplica.connect(client, StringCodec.UTF8, uri.build());

            # URL, as for Sidekiq and Celery; percent-encode a password that has other characters than letters and digits.
            # It names one node: to survive its loss, replace the host by a load balancer or a DNS name of all nodes (bell ca names --add NAME)
            rediss://<url user>:${BELLWETHER_PASSWORD}@<first node>
            """;

    ClientLines {
        http = List.copyOf(http);
        resp = List.copyOf(resp);
        etcd = List.copyOf(etcd);
    }

    String forOpenCluster() {
        return fill(forPorts(OPEN_HTTP, OPEN_REDIS, OPEN_ETCD), "http://", Map.of());
    }

    /// @param user a valid name, which needs no quotes in any of the languages
    String forSecureCluster(String user, Path ca) {
        return fill(forPorts(SECURE_HTTP, SECURE_REDIS, SECURE_ETCD), "https://",
                Map.of("user", user, "url user", NodeClient.escape(user), "ca",
                        Shell.quote(ca.toString()), "ca text", NodeJson.quote(ca.toString())));
    }

    private String forPorts(String forHttp, String forRedis, String forEtcd) {
        return forHttp + (resp.isEmpty() ? "" : forRedis) + (etcd.isEmpty() ? "" : forEtcd);
    }

    private String fill(String template, String scheme, Map<String, String> login) {
        var words = new HashMap<>(login);
        words.put("http nodes", http.stream().map(Shell::quote).collect(joining(" ")));
        words.put("java http nodes", http.stream().map(NodeJson::quote).collect(joining(", ")));
        words.put("first http node", http.stream().findFirst().orElse("HOST:PORT"));
        words.put("etcd nodes",
                Shell.quote(etcd.stream().map(node -> scheme + node).collect(joining(","))));
        words.put("shell nodes", nodes(" ", node -> Shell.quote(node.host() + ":" + node.port())));
        words.put("python nodes", nodes(", ", node -> format("(%s, %s)", node)));
        words.put("js nodes", nodes(", ", node -> format("{host: %s, port: %s}", node)));
        words.put("go nodes", nodes(", ", node -> NodeJson.quote(node.toString())));
        words.put("java nodes",
                nodes(", ", node -> format("RedisURI.Builder.redis(%s, %s)", node)));
        if (!resp.isEmpty()) words.put("first node", resp.getFirst().toString());
        return PLACEHOLDER.matcher(template).replaceAll(
                name -> Matcher.quoteReplacement(Objects.requireNonNull(words.get(name.group(1)))));
    }

    private String nodes(String separator, Function<Address, String> form) {
        return resp.stream().map(form).collect(joining(separator));
    }

    private static String format(String hostAndPort, Address node) {
        return hostAndPort.formatted(NodeJson.quote(node.host()), node.port());
    }
}
