package org.bellwether.cli.security;

import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.bellwether.api.Address;
import org.bellwether.cli.client.ClusterStatus;
import org.bellwether.cli.client.NodeClient;
import org.bellwether.cli.client.NodeClient.Call;
import org.bellwether.cli.client.NodeJson;
import org.bellwether.cli.login.NodeOptions;
import org.bellwether.cli.terminal.Exit;
import org.bellwether.cli.terminal.Failure;
import org.bellwether.cli.terminal.Shell;
import org.bellwether.server.AccessFiles;
import org.bellwether.server.security.User;
import org.bellwether.server.tls.InitialSecurity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "connect",
        description = "Prints how curl, redis-cli and client libraries connect to this cluster. The lines contain no password.")
public final class ConnectCommand implements Runnable {
    private static final String PASSWORD = "BELLWETHER_PASSWORD";

    private static final String SECURE_HTTP = """
            # first, type the password of {user}; other machines need a copy of {ca}
            read -rs {password}; export {password}

            # HTTP
            curl --cacert {ca} -u "{user}:${password}" {url}
            """;

    private static final String SECURE_REDIS = """

            # redis-cli
            REDISCLI_AUTH="${password}" redis-cli --tls --cacert {ca} -h {host} -p {port} --user {user} ping

            # Python (redis-py)
            client = redis.Redis(host="{host}", port={port}, username="{user}", password=os.environ["{password}"], ssl=True, ssl_ca_certs={ca text})

            # Node.js (ioredis)
            const client = new Redis({host: "{host}", port: {port}, username: "{user}", password: process.env.{password}, tls: {ca: fs.readFileSync({ca text})}});

            # Go (go-redis), with SSL_CERT_FILE={ca}
            client := redis.NewClient(&redis.Options{Addr: "{resp}", Username: "{user}", Password: os.Getenv("{password}"), TLSConfig: &tls.Config{}})

            # Java (Lettuce)
            var client = RedisClient.create(RedisURI.Builder.redis("{host}", {port}).withSsl(true).withAuthentication("{user}", System.getenv("{password}")).build());
            client.setOptions(ClientOptions.builder().sslOptions(SslOptions.builder().trustManager(new File({ca text})).build()).build());
            """;

    @Parameters(paramLabel = "USER", arity = "0..1",
            description = "The user in the lines (default: the one of --user, or admin).")
    private String user = "";

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Override
    public void run() {
        var answer = nodes.client().ask(Call.get("/v1/cluster"));
        var status = ClusterStatus.of(answer);
        var self = status.find(answer.header(NodeClient.NODE));
        if (self == null)
            throw new Failure(Exit.UNAVAILABLE, answer.node() + " has not joined its cluster yet");
        var resp = self.resp().isEmpty() ? null : Address.parse(self.resp());
        if (status.hasAuthority()) {
            printSecure(self.http(), resp);
        } else {
            System.out.println("# this cluster is open: no TLS, no users\ncurl "
                    + Shell.quote("http://" + self.http() + "/v1/cluster"));
            if (resp != null) {
                System.out.println("redis-cli -h " + resp.host() + " -p " + resp.port() + " ping");
                System.out.println("# client libraries: redis://" + resp);
            }
        }
        if (resp == null) System.out.println("# " + self.name() + " has no port for Redis clients");
    }

    private void printSecure(String http, @Nullable Address resp) {
        var login = nodes.login();
        var name = Stream.of(user, login.user(), InitialSecurity.ADMIN)
                .filter(each -> !each.isEmpty()).findFirst().orElseThrow();
        if (!User.isName(name)) throw new Failure(Exit.USAGE, "no user can have this name");
        var ca = login.authorities() == null
                ? Path.of(AccessFiles.AUTHORITIES)
                : login.authorities().toAbsolutePath().normalize();
        var words = Map.of("{user}", name, "{password}", PASSWORD, "{ca}",
                Shell.quote(ca.toString()),
                "{ca text}", NodeJson.quote(ca.toString()), "{url}",
                Shell.quote("https://" + http + "/v1/cluster"), "{host}",
                resp == null ? "" : resp.host(), "{port}",
                resp == null ? "" : Integer.toString(resp.port()), "{resp}", String.valueOf(resp));
        var text = SECURE_HTTP + (resp == null ? "" : SECURE_REDIS);
        for (var word : words.entrySet())
            text = text.replace(word.getKey(), word.getValue());
        System.out.print(text);
    }
}
