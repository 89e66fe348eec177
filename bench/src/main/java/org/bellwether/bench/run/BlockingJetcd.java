package org.bellwether.bench.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.List;

/// The client of etcd. A version is the revision of the key's last change.
final class BlockingJetcd implements MeasuredClient {
    private final Client client;
    private final KV store;

    BlockingJetcd(List<Integer> ports) {
        client = Client.builder().endpoints(ports.stream().map(Peers::url).toArray(String[]::new))
                .build();
        store = client.getKVClient();
    }

    @Override
    public long put(String key, byte[] value) {
        return store.put(ByteSequence.from(key, UTF_8), ByteSequence.from(value)).join().getHeader()
                .getRevision();
    }

    @Override
    public long compareAndSet(String key, long version, byte[] value) {
        var name = ByteSequence.from(key, UTF_8);
        var reply = store.txn().If(new Cmp(name, Cmp.Op.EQUAL, CmpTarget.modRevision(version)))
                .Then(Op.put(name, ByteSequence.from(value), PutOption.DEFAULT)).commit().join();
        if (!reply.isSucceeded()) throw new IllegalStateException(key + " has another version");
        return reply.getHeader().getRevision();
    }

    @Override
    public byte[] get(String key) {
        return store.get(ByteSequence.from(key, UTF_8)).join().getKvs().getFirst().getValue()
                .getBytes();
    }

    @Override
    public void close() {
        client.close();
    }
}
