package org.bellwether.bench.run;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

/// The client of ZooKeeper. A key is the path of a znode.
record BlockingZooKeeper(ZooKeeper session) implements MeasuredClient {
    private static final Duration SESSION_TIMEOUT = Duration.ofSeconds(30);
    private static final int ANY_VERSION = -1;
    /// ZooKeeper's own constant has an annotation about which the compiler warns. It searches the
    /// list for null, which `List.of` refuses.
    private static final List<ACL> OPEN = Collections
            .singletonList(new ACL(ZooDefs.Perms.ALL, new Id("world", "anyone")));

    /// A session stays with one random server, and a follower forwards each write and `sync`. This
    /// opens sessions until one has the leader, so that chance does not decide the figures.
    ///
    /// @param ports beginning with the leader's
    static BlockingZooKeeper connectToLeader(List<Integer> ports) throws IOException {
        var servers = ports.stream().map(port -> "127.0.0.1:" + port)
                .collect(Collectors.joining(","));
        while (true) {
            var session = new ZooKeeper(servers, (int) SESSION_TIMEOUT.toMillis(), _ -> {});
            Polling.await("a session", SESSION_TIMEOUT, () -> session.getState().isConnected());
            var client = new BlockingZooKeeper(session);
            // The client tells its server only in this text.
            if (session.toString().matches(".* remoteserver:\\S*:" + ports.getFirst() + " .*"))
                return client;
            client.close();
        }
    }

    @Override
    public long create(String key, byte[] value) {
        call(() -> session.create(key, value, OPEN, CreateMode.PERSISTENT));
        return 0;
    }

    @Override
    public long put(String key, byte[] value) {
        return compareAndSet(key, ANY_VERSION, value);
    }

    @Override
    public long compareAndSet(String key, long version, byte[] value) {
        return call(() -> session.setData(key, value, Math.toIntExact(version))).getVersion();
    }

    /// A session keeps the order of its requests, so the read need not wait for the `sync`.
    @Override
    public byte[] get(String key) {
        var synced = new CompletableFuture<KeeperException.Code>();
        session.sync(key, (code, _, _) -> synced.complete(KeeperException.Code.get(code)), null);
        var value = call(() -> session.getData(key, false, null));
        if (synced.join() != KeeperException.Code.OK)
            throw new IllegalStateException("sync returned " + synced.join());
        return value;
    }

    @Override
    public void close() {
        call(() -> session.close((int) SESSION_TIMEOUT.toMillis()));
    }

    private static <T> T call(Callable<T> request) {
        try {
            return request.call();
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }
}
