package org.bellwether.resp.connection;

import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bellwether.api.ClusterView;
import org.bellwether.api.KeyValueStore;

/// The requests that wait for replicas. They are checked together every 10 ms, because a view of the cluster is expensive.
public final class ReplicaWaits {
    private static final long CHECK_MILLIS = 10;

    private final EventLoop loop;
    private final KeyValueStore store;
    private List<Wait> waiting = new ArrayList<>();

    public interface Wait {
        /// Answers the request if enough replicas are ready, or if its time is up.
        ///
        /// @return false to be called again
        boolean tryAnswer(ClusterView cluster);
    }

    ReplicaWaits(EventLoop loop, KeyValueStore store) {
        this.loop = loop;
        this.store = store;
    }

    public void add(Wait wait) {
        if (waiting.isEmpty()) {
            var _ = loop.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
        waiting.add(wait);
    }

    private void check() {
        var checked = waiting;
        waiting = new ArrayList<>();
        var cluster = store.cluster();
        for (var wait : checked) {
            if (!wait.tryAnswer(cluster)) add(wait);
        }
    }
}
