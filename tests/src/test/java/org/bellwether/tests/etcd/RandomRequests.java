package org.bellwether.tests.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.Random;
import org.bellwether.etcd.Gateway;
import org.bellwether.etcd.proto.Compare;
import org.bellwether.etcd.proto.DeleteRangeRequest;
import org.bellwether.etcd.proto.LeaseGrantRequest;
import org.bellwether.etcd.proto.LeaseRequest;
import org.bellwether.etcd.proto.NoFields;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RequestOp;
import org.bellwether.etcd.proto.RevisionRequest;
import org.bellwether.etcd.proto.TxnRequest;
import org.bellwether.etcd.proto.WatchCreateRequest;
import org.bellwether.etcd.store.EtcdTerms;

/// Makes requests of etcd's services KV, Lease and Watch on a few keys, valid or not. They leave out
/// the cases in `docs/reference/etcd.md` in which etcd is known to answer differently.
final class RandomRequests {
    private static final byte[] LETTERS = {0, '/', 'a', 'b', -1};
    private static final int LEASES = 4;

    private final Random random;
    private long revision = 1;
    private long compacted;
    /// Whether the current request deletes all keys from one on. etcd 3.4 crashes if a later put needs one of them.
    private boolean deletesToTheEnd;

    record Request(String path, Message message) {}

    RandomRequests(long seed) {
        this.random = new Random(seed);
    }

    /// @param newest revision of the store
    Request next(long newest) {
        revision = newest;
        deletesToTheEnd = false;
        int choice = random.nextInt(100);
        if (choice < 25) return new Request("kv/put", put());
        if (choice < 50) return new Request("kv/range", range(false));
        if (choice < 57) return new Request("kv/deleterange", delete());
        if (choice < 85) return new Request("kv/txn", txn(0));
        var lease = LeaseRequest.newBuilder().setID(lease());
        if (choice < 92) {
            return new Request("lease/grant", LeaseGrantRequest.newBuilder().setID(lease())
                    .setTTL(oneIn(20) ? Long.MAX_VALUE : 10_000).build());
        }
        if (choice < 94) return new Request("lease/revoke", lease.build());
        if (choice < 96) return new Request("lease/timetolive", lease.setKeys(oneIn(2)).build());
        if (choice < 98) return new Request("lease/keepalive", lease.build());
        if (choice < 99) return new Request("lease/leases", NoFields.getDefaultInstance());
        long at = Math.max(1, revision + 1 - random.nextInt(12));
        if (at <= revision) compacted = Math.max(compacted, at);
        return new Request("kv/compaction", RevisionRequest.newBuilder().setRevision(at).build());
    }

    private boolean oneIn(int chances) {
        return random.nextInt(chances) == 0;
    }

    private long lease() {
        return 1L + random.nextInt(LEASES);
    }

    private ByteString key() {
        var key = new byte[1 + random.nextInt(2)];
        for (int i = 0; i < key.length; i++)
            key[i] = LETTERS[random.nextInt(LETTERS.length)];
        return ByteString.copyFrom(key);
    }

    private ByteString keyOrNone() {
        return oneIn(100) ? ByteString.EMPTY : key();
    }

    private ByteString end() {
        return oneIn(3) ? ByteString.EMPTY : oneIn(3) ? EtcdTerms.NO_END : key();
    }

    private ByteString value() {
        return oneIn(5) ? ByteString.EMPTY : Gateway.bytes("v" + random.nextInt(4));
    }

    private long nearRevision() {
        return oneIn(4) ? random.nextInt(4) - 1 : Math.max(0, revision + 1 - random.nextInt(15));
    }

    private PutRequest put() {
        var put = PutRequest.newBuilder().setKey(keyOrNone()).setPrevKv(oneIn(3))
                .setIgnoreValue(oneIn(20) && !deletesToTheEnd)
                .setIgnoreLease(oneIn(20) && !deletesToTheEnd);
        if (!put.getIgnoreValue() || oneIn(4)) put.setValue(value());
        return put.setLease(oneIn(6) ? lease() : 0).build();
    }

    private DeleteRangeRequest delete() {
        var delete = DeleteRangeRequest.newBuilder().setKey(keyOrNone())
                .setRangeEnd(oneIn(2) ? ByteString.EMPTY : key()).setPrevKv(oneIn(2)).build();
        deletesToTheEnd |= delete.getRangeEnd().equals(EtcdTerms.NO_END);
        return delete;
    }

    private RangeRequest range(boolean isInTxn) {
        var range = RangeRequest.newBuilder().setKey(keyOrNone()).setRangeEnd(end())
                .setKeysOnly(oneIn(5)).setCountOnly(oneIn(8)).setSerializable(oneIn(5));
        if (oneIn(2)) range.setLimit(random.nextInt(5));
        if (oneIn(4))
            range.setRevision(isInTxn ? Math.max(compacted, nearRevision()) : nearRevision());
        if (oneIn(3)) range.setSortOrderValue(1 + random.nextInt(2));
        if (range.getSortOrderValue() > 0 && oneIn(2))
            range.setSortTargetValue(1 + random.nextInt(4));
        if (oneIn(10)) range.setMinModRevision(nearRevision());
        if (oneIn(10)) range.setMaxModRevision(nearRevision());
        if (oneIn(10)) range.setMinCreateRevision(nearRevision());
        if (oneIn(10)) range.setMaxCreateRevision(nearRevision());
        // etcd's sorting is stable only for a few keys.
        if (range.getSortTargetValue() > 0) {
            range.setKey(key().substring(0, 1))
                    .setRangeEnd(range.getKey().concat(Gateway.bytes("z")));
        }
        return range.build();
    }

    private Compare compare() {
        var compare = Compare.newBuilder().setKey(key()).setResultValue(random.nextInt(4))
                .setTargetValue(random.nextInt(5));
        if (oneIn(5)) compare.setRangeEnd(end());
        return switch (compare.getTarget()) {
            case VERSION -> compare.setVersion(random.nextInt(3)).build();
            case CREATE -> compare.setCreateRevision(nearRevision()).build();
            case MOD -> compare.setModRevision(nearRevision()).build();
            case LEASE -> compare.setLease(lease() - 1).build();
            case VALUE, UNRECOGNIZED -> compare.setValue(value()).build();
        };
    }

    private TxnRequest txn(int depth) {
        var txn = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--)
            txn.addCompare(compare());
        for (int i = random.nextInt(4); i > 0; i--)
            txn.addSuccess(op(depth));
        for (int i = random.nextInt(3); i > 0; i--)
            txn.addFailure(op(depth));
        return txn.build();
    }

    private RequestOp op(int depth) {
        var op = RequestOp.newBuilder();
        if (depth < 2 && oneIn(10)) return op.setRequestTxn(txn(depth + 1)).build();
        if (oneIn(2)) return op.setRequestPut(put()).build();
        // etcd overlooks that a nested delete covers an earlier nested put.
        return (depth == 0 && oneIn(3)
                ? op.setRequestDeleteRange(delete())
                : op.setRequestRange(range(true))).build();
    }

    /// Returns a watch from a revision that is not compacted, on a range that has this key.
    WatchCreateRequest watch(long from, ByteString lastKey) {
        var watch = WatchCreateRequest.newBuilder().setStartRevision(Math.max(from, compacted + 1))
                .setKey(oneIn(2) ? EtcdTerms.NO_END : key()).setRangeEnd(EtcdTerms.NO_END)
                .setPrevKv(oneIn(2));
        if (oneIn(4)) watch.addFilters(WatchCreateRequest.Filter.NODELETE);
        if (ByteString.unsignedLexicographicalComparator().compare(watch.getKey(), lastKey) > 0)
            watch.setKey(lastKey);
        return watch.build();
    }
}
