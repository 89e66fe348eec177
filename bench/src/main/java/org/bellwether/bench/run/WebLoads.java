package org.bellwether.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The loads of a web process whose requests share one connection: with ioredis, if Node.js is
/// installed, and with Lettuce. In Redis, the primary gets all of them.
final class WebLoads {
    private final List<Load> onLeader;
    private final List<Load> onReplica;

    WebLoads(Launcher launcher, Path home) throws IOException {
        var ioredis = NodeJsScript.canRun() ? new NodeJsScript(launcher, home, "web.js") : null;
        onLeader = loads(ioredis, "leader", 0);
        onReplica = loads(ioredis, "replica", 1);
    }

    List<Load> all() {
        var all = new ArrayList<>(onLeader);
        all.addAll(onReplica);
        return all;
    }

    List<Load> onReplica() {
        return onReplica;
    }

    private static List<Load> loads(@Nullable NodeJsScript ioredis, String role, int client) {
        var loads = new ArrayList<Load>();
        if (ioredis != null) {
            loads.add(new Load("web process, ioredis, " + role, (servers, time, _) -> ioredis
                    .runTurn(servers, servers.portOf(client), time.toMillis())));
        }
        loads.add(new Load("web process, Lettuce, " + role, (servers, time, _) -> LettuceWebProcess
                .runTurn(servers.portOf(client), servers.login(), time)));
        return List.copyOf(loads);
    }
}
