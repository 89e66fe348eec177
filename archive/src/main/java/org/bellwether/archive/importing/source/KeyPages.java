package org.bellwether.archive.importing.source;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.archive.importing.ClusterConnection;
import org.bellwether.archive.importing.DatabaseKey;
import org.bellwether.archive.resp.RespSocket;
import org.bellwether.machine.number.Integers;

/// Lists the keys of a server or of the cluster, a page at a time. A key may come twice.
public final class KeyPages {
    /// So many values are on their way at once when the keys of a page are read.
    static final int KEYS = 200;
    /// The receivers of the cluster's pages need only the names. Each page costs the node a view.
    private static final int CLUSTER_KEYS = 1_000;

    private KeyPages() {}

    @FunctionalInterface
    public interface Receiver<E extends Exception> {
        void accept(int database, List<Bytes> keys) throws E;
    }

    private record Page(byte[] cursor, List<Bytes> keys) {
        static final Page BEFORE_FIRST = new Page(Integers.format(0), List.of());

        boolean isLast() {
            return Arrays.equals(cursor, BEFORE_FIRST.cursor);
        }

        Page next(RespSocket server, int database, int count) throws IOException {
            server.select(database);
            var reply = RespSocket.list(server.call("SCAN", cursor, "COUNT", count), 2);
            var found = new ArrayList<Bytes>();
            for (var key : RespSocket.list(reply.get(1), 0))
                found.add(Bytes.wrap(RespSocket.bytes(key)));
            return new Page(RespSocket.bytes(reply.get(0)), found);
        }
    }

    public static void ofServer(RespSocket server, Receiver<IOException> receiver)
            throws IOException {
        for (int database : ClusterConnection.keyCounts(server).keySet()) {
            var page = Page.BEFORE_FIRST;
            do {
                page = page.next(server, database, KEYS);
                receiver.accept(database, page.keys);
            } while (!page.isLast());
        }
    }

    public static <E extends Exception> void ofCluster(ClusterConnection cluster,
            Receiver<E> receiver)
            throws E {
        for (int i = 0; i < Limits.DATABASES; i++) {
            int database = i;
            var page = Page.BEFORE_FIRST;
            do {
                var before = page;
                page = cluster.require("SCAN", it -> before.next(it, database, CLUSTER_KEYS));
                receiver.accept(database, page.keys);
            } while (!page.isLast());
        }
    }

    /// Passes on some keys in pages.
    public static void of(Collection<DatabaseKey> keys, Receiver<IOException> receiver)
            throws IOException {
        var byDatabase = keys.stream().collect(Collectors.groupingBy(DatabaseKey::database,
                Collectors.mapping(DatabaseKey::key, Collectors.toList())));
        for (var each : byDatabase.entrySet()) {
            var all = each.getValue();
            for (int at = 0; at < all.size(); at += KEYS)
                receiver.accept(each.getKey(), all.subList(at, Math.min(all.size(), at + KEYS)));
        }
    }
}
