package org.bellwether.etcd.importing;

import java.util.List;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.rpc.RpcError;
import org.jspecify.annotations.Nullable;

/// Finds out whether an etcd continues the history of the cluster's copy.
///
/// Its ID cannot tell: etcd derives that from its configuration, so it stays when the data is lost.
/// But each key names the revisions at which it was created and changed, and those up to the copy's
/// revision must agree with the copy.
final class HistoryCheck implements KeyPairs.Receiver {
    private final long copied;
    private boolean contradicts;
    private boolean sharesKey;
    private long newestOfSource;
    private @Nullable KeyValue newest;

    /// @param copied the revision whose keys the cluster has all; 0 for none. Some may be newer
    HistoryCheck(long copied) {
        this.copied = copied;
    }

    @Override
    public void accept(@Nullable KeyValue original, @Nullable KeyValue copy) {
        if (copy != null && (newest == null || copy.getModRevision() > newest.getModRevision()))
            newest = copy;
        if (original == null) return;
        newestOfSource = Math.max(newestOfSource, original.getModRevision());
        boolean isSameKey = copy != null && copy.getCreateRevision() == original.getCreateRevision()
                && (original.getModRevision() > Math.max(copied, copy.getModRevision())
                        || original.equals(copy));
        sharesKey |= isSameKey;
        contradicts |= !isSameKey && original.getCreateRevision() <= copied;
    }

    /// Called after all keys. If the source has compacted the copy's last write, it must have one of the
    /// copy's keys, and one that is as new as that write: a restore from a snapshot would lack that.
    boolean isContinuedBy(GatewayClient source) {
        var last = newest;
        if (contradicts || last == null) return !contradicts;
        // The keys of an incomplete copy may stand among those that `--flush` has yet to delete.
        if (copied == 0) return sharesKey;
        try {
            return source.call("kv/range",
                    RangeRequest.newBuilder().setKey(last.getKey())
                            .setRevision(Math.max(copied, last.getModRevision())).build(),
                    RangeResponse.getDefaultInstance()).getKvsList().equals(List.of(last));
        } catch (GatewayClient.Declined refused) {
            if (refused.is(RpcError.Known.FUTURE_REVISION)) return false;
            if (refused.is(RpcError.Known.COMPACTED))
                return sharesKey && newestOfSource >= last.getModRevision();
            throw refused;
        }
    }
}
