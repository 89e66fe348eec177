package org.bellwether.bench.run;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// The loads that `--loads` can name.
final class NamedLoads {
    static final String NAME_PATTERN = "web|bullmq|sidekiq|reader"
            + "|(set|get|hset|zadd|lpush|xadd|limiter)(-pipelined|-ten|-alone)?";

    private NamedLoads() {}

    static List<Load> chosenBy(RunOptions options, Launcher launcher) throws IOException {
        var loads = new ArrayList<Load>();
        for (var name : options.loads())
            loads.addAll(named(name, options, launcher));
        return loads;
    }

    private static List<Load> named(String name, RunOptions options, Launcher launcher)
            throws IOException {
        if (name.equals("web")) return new WebLoads(launcher, options.home()).all();
        if (name.equals("bullmq"))
            return new BullMqLoads(launcher, options.home()).both();
        var clients = RedisLoads.Clients.MANY;
        if (name.endsWith("-pipelined")) clients = RedisLoads.Clients.PIPELINED;
        if (name.endsWith("-ten")) clients = RedisLoads.Clients.TEN;
        if (name.endsWith("-alone")) clients = RedisLoads.Clients.ONE;
        return List.of(switch (name.split("-", -1)[0]) {
            case "sidekiq" -> RedisLoads.sidekiq();
            case "reader" -> RedisLoads.readerBesideWriters();
            case "set" -> RedisLoads.set(clients, options.keys());
            case "get" -> RedisLoads.get(clients, options.keys());
            case "hset" -> RedisLoads.hset(clients);
            case "zadd" -> RedisLoads.zadd(clients);
            case "lpush" -> RedisLoads.lpush(clients);
            case "xadd" -> RedisLoads.xadd(clients);
            case "limiter" -> RedisLoads.limiter(clients);
            default -> throw new IllegalArgumentException("unknown load " + name);
        });
    }
}
