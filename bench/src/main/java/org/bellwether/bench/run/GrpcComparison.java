package org.bellwether.bench.run;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.List;
import java.util.function.LongFunction;
import org.bellwether.etcd.proto.Compare;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.TxnRequest;

/// Measures the clients of etcd by gRPC, on Bellwether and on etcd.
final class GrpcComparison {
    static final String SERVICE = "/etcdserverpb.KV/";
    private static final int KEYS = 1_000;
    private static final int STORED_KEYS = 1_000_000;
    private static final int LISTED_KEYS = 10_000;
    private static final int KEYS_PER_TXN = 20;
    private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(128));

    private GrpcComparison() {}

    static void measure(RunOptions options, Launcher launcher, ResultPage page) throws IOException {
        if (!Launcher.isInstalled("etcd")) {
            System.err.println("gRPC is left out: it needs etcd");
            return;
        }
        var nodes = new BellNodes(launcher, options.home());
        var ours = nodes.startAllForEtcd("bellwether");
        var etcd = new Peers(launcher).etcd("etcd");
        var loads = List.of(load("put", "Put", number -> put(number % KEYS)),
                load("range of one key", "Range",
                        number -> RangeRequest.newBuilder().setKey(key(number % KEYS)).build()),
                load("transaction", "Txn", GrpcComparison::compareAndPut),
                list(10), list(500), list(LISTED_KEYS));
        for (var servers : List.of(ours, etcd))
            fill(servers, "list/", LISTED_KEYS);
        var turns = new Turns();
        turns.add(ours, loads, options.brief());
        turns.add(etcd, loads, options.brief());
        turns.run(nodes);
        var table = new ResultTable("load", "Bellwether /s", "etcd /s", "ratio", "p99, ms", "etcd",
                "CPU, µs", "etcd");
        for (var load : loads) {
            table.add(load.name(),
                    ResultTable.whole(turns.figure(ours, load, Turns.Sample::perSecond)),
                    ResultTable.whole(turns.figure(etcd, load, Turns.Sample::perSecond)),
                    ResultTable.tenths(turns.ratio(ours, etcd, load, Turns.Sample::perSecond)),
                    ResultTable.tenths(turns.figure(ours, load, Turns.Sample::p99Millis)),
                    ResultTable.tenths(turns.figure(etcd, load, Turns.Sample::p99Millis)),
                    ResultTable.whole(turns.figure(ours, load, Turns.Sample::micros)),
                    ResultTable.whole(turns.figure(etcd, load, Turns.Sample::micros)));
        }
        page.put("etcd", launcher.version("etcd", "--version"));
        page.put("grpc", table);
        page.put("grpcmemory", ResultTable.whole(megabytesWhenFilled(ours)));
        page.put("etcdmemory", ResultTable.whole(megabytesWhenFilled(etcd)));
    }

    private static Load load(String name, String method, LongFunction<Message> requests) {
        return new Load(name, (servers, _, count) -> new GrpcLoad(SERVICE + method, requests)
                .run(servers.port(), count));
    }

    /// Reads the first keys of a prefix, and counts all.
    private static Load list(int keys) {
        var request = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("list/"))
                .setRangeEnd(ByteString.copyFromUtf8("list0")).setLimit(keys).build();
        return load("list of " + ResultTable.whole(keys) + " keys", "Range", _ -> request);
    }

    private static ByteString key(long number) {
        return ByteString.copyFromUtf8("key/" + number);
    }

    private static PutRequest put(long number) {
        return PutRequest.newBuilder().setKey(key(number)).setValue(VALUE).build();
    }

    /// Has the shape of an update of Kubernetes. Its comparison holds.
    private static TxnRequest compareAndPut(long number) {
        var key = key(number % KEYS);
        var txn = TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(key)
                .setTarget(Compare.Target.MOD).setResult(Compare.Relation.GREATER)
                .setModRevision(0));
        txn.addSuccessBuilder().setRequestPut(put(number % KEYS));
        txn.addFailureBuilder().getRequestRangeBuilder().setKey(key);
        return txn.build();
    }

    private static void fill(ServerGroup servers, String prefix, int keys) throws IOException {
        new GrpcLoad(SERVICE + "Txn", number -> {
            var txn = TxnRequest.newBuilder();
            for (int i = 0; i < KEYS_PER_TXN; i++)
                txn.addSuccessBuilder().getRequestPutBuilder().setValue(VALUE)
                        .setKey(ByteString.copyFromUtf8(prefix + (number * KEYS_PER_TXN + i)));
            return txn.build();
        }).run(servers.port(), keys / KEYS_PER_TXN);
    }

    private static double megabytesWhenFilled(ServerGroup servers) throws IOException {
        fill(servers, "key/", STORED_KEYS);
        servers.awaitQuiet();
        return (double) servers.leaderMegabytes();
    }
}
