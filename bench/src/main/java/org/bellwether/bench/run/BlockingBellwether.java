package org.bellwether.bench.run;

import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Revision;
import org.bellwether.client.Bellwether;

/// Our own client. A version is the revision of the key's last change.
record BlockingBellwether(Bellwether store) implements MeasuredClient {
    @Override
    public long put(String key, byte[] value) {
        return store.put(Bytes.utf8(key), Bytes.wrap(value)).join().number();
    }

    @Override
    public long compareAndSet(String key, long version, byte[] value) {
        var put = new Command.Put(Bytes.utf8(key), Bytes.wrap(value),
                new Condition.At(new Revision(version)));
        return store.write(put, Ack.QUORUM, store.timeout()).join().orThrow().at().number();
    }

    @Override
    public byte[] get(String key) {
        return store.get(Bytes.utf8(key)).join().orElseThrow().value().array();
    }

    @Override
    public void close() {
        store.close();
    }
}
