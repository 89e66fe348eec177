package org.bellwether.etcd.keys;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Result;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.etcd.proto.DeleteRangeRequest;
import org.bellwether.etcd.proto.Header;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.PutResponse;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RevisionRequest;
import org.bellwether.etcd.proto.TxnRequest;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.rpc.RpcMethod;
import org.bellwether.etcd.rpc.RpcRoutes;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.EtcdTerms;
import org.bellwether.frontend.connections.RequestStatistics;
import org.bellwether.frontend.security.Permission;

/// etcd's service KV.
public final class KvService {
    private static final String NAME = "etcdserverpb.KV/";
    /// Limits the time that a transaction takes on the event loop. etcd allows 128 operations per branch.
    private static final int PARTS_MAX = 10_000;

    private final EtcdNode node;

    public KvService(EtcdNode node) {
        this.node = node;
    }

    public void addTo(RpcRoutes routes) {
        var write = RequestStatistics.Operation.WRITE;
        routes.add(NAME + "Range", RpcMethod.unary(RequestStatistics.Operation.READ,
                RangeRequest.getDefaultInstance(), this::range), "kv/range");
        routes.add(NAME + "Put", RpcMethod.unary(write, PutRequest.getDefaultInstance(), this::put),
                "kv/put");
        routes.add(NAME + "DeleteRange",
                RpcMethod.unary(write, DeleteRangeRequest.getDefaultInstance(), this::delete),
                "kv/deleterange");
        routes.add(NAME + "Txn", RpcMethod.unary(RequestStatistics.Operation.TRANSACTION,
                TxnRequest.getDefaultInstance(), this::txn), "kv/txn");
        routes.add(NAME + "Compact", RpcMethod.unary(RequestStatistics.Operation.OTHER,
                RevisionRequest.getDefaultInstance(), this::compact), "kv/compaction");
    }

    private void range(Rpc rpc, RangeRequest request) {
        var selection = RangeSelection.of(request);
        var range = selection.range();
        var consistency = request.getSerializable() ? node.local() : Consistency.LINEARIZABLE;
        boolean isOneKey = range.isOneKey() && selection.at() == null;
        Runnable answer = isOneKey
                ? () -> readOneKey(rpc, selection, consistency)
                : () -> new RangeAnswer(node, rpc, selection, consistency).send();
        // An operator's look at all keys must not begin to record queues and caches.
        boolean isSurvey = range.prefix().isEmpty() && request.getLimit() == 0
                && (request.getKeysOnly() || request.getCountOnly());
        if (isSurvey) {
            answer.run();
        } else if (request.getSerializable()) {
            node.suggestHistory(rpc, selection.count(range), range);
            answer.run();
        } else {
            node.withHistory(rpc, selection.count(range), range, answer);
        }
    }

    private void readOneKey(Rpc rpc, RangeSelection selection, Consistency consistency) {
        node.read(rpc, new Read.Fetch(selection.range().from(), false), consistency, applied -> {
            var items = ((Result.Range) applied.result()).items();
            if (!items.isEmpty() && !items.getFirst().isString()) items = List.of();
            // A key that has just expired belongs to the revisions before its delete event.
            if (items.isEmpty() || !items.getFirst().hasValue()) {
                new RangeAnswer(node, rpc, selection, Consistency.LOCAL).send();
                return;
            }
            rpc.hold(applied.result().valueBytes());
            rpc.answer(selection.respond(node.header(applied.at()), items, items.size()));
        });
    }

    private void put(Rpc rpc, PutRequest request) {
        var op = TxnTranslation.putOf(request);
        if (op instanceof Txn.Put put && !put.givesBack() && put.traits().equals(Traits.NONE)) {
            write(rpc, new Command.Put(put.key(), put.value()), Txn.keysOf(op), applied -> rpc
                    .answer(PutResponse.newBuilder().setHeader(node.header(applied.at())).build()));
        } else {
            writeOne(rpc, op, TxnTranslation::putResponseOf);
        }
    }

    private void delete(Rpc rpc, DeleteRangeRequest request) {
        writeOne(rpc, TxnTranslation.deleteOf(request), TxnTranslation::deleteResponseOf);
    }

    private void writeOne(Rpc rpc, Txn.Op op, BiFunction<Result, Header, Message> respond) {
        write(rpc, Txn.of(op), Txn.keysOf(op), applied -> rpc.answer(respond.apply(
                ((Result.Branch) applied.result()).results().getFirst(),
                node.header(applied.at()))));
    }

    private void write(Rpc rpc, Command command, KeyRange keys, Consumer<Outcome.Applied> done) {
        node.withHistory(rpc, command, keys, () -> node.write(rpc, command, done));
    }

    private void txn(Rpc rpc, TxnRequest request) {
        if (partsOf(request) > PARTS_MAX) throw RpcError.Known.TOO_MANY_OPERATIONS.error();
        var txn = new TxnTranslation(node.compacted()).txnOf(request);
        var ranges = new ArrayList<KeyRange>();
        txn.forEach(_ -> {
        }, op -> ranges.add(Txn.keysOf(op)));
        node.withHistories(rpc, txn, ranges.iterator(), () -> node.write(rpc, txn,
                applied -> rpc.answer(TxnTranslation.responseOf(request,
                        (Result.Branch) applied.result(), node.header(applied.at())))));
    }

    private static int partsOf(TxnRequest request) {
        int parts = request.getCompareCount();
        for (var branch : List.of(request.getSuccessList(), request.getFailureList())) {
            for (var op : branch)
                parts += 1 + (op.hasRequestTxn() ? partsOf(op.getRequestTxn()) : 0);
        }
        return parts;
    }

    /// It concerns the watches of all users, so it needs permission to write all keys.
    private void compact(Rpc rpc, RevisionRequest request) {
        if (!rpc.store().access().allowsAll(Permission.WRITE, Bytes.EMPTY))
            throw RpcError.Known.PERMISSION_DENIED.error();
        node.whenCaughtUp(rpc, now -> {
            long before = node.compacted();
            if (request.getRevision() > EtcdTerms.numberOf(now))
                throw RpcError.Known.FUTURE_REVISION.error();
            if (request.getRevision() <= before) throw RpcError.Known.COMPACTED.error();
            // The next request of the client must see the compacted revision on this node.
            node.store().write(node.compaction(request.getRevision()), EtcdNode.TIMEOUT,
                    written -> node.whenCaughtUp(rpc, _ -> {
                        if (written instanceof Outcome.Applied)
                            rpc.answer(node.headerOnly());
                        else if (written instanceof Outcome.Refused && node.compacted() != before)
                            compact(rpc, request);
                        else
                            throw EtcdTerms.errorOf(written);
                    }));
        });
    }
}
