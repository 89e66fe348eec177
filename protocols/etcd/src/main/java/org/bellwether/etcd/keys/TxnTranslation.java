package org.bellwether.etcd.keys;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Expiry;
import org.bellwether.api.Item;
import org.bellwether.api.Limits;
import org.bellwether.api.Result;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.etcd.proto.Compare;
import org.bellwether.etcd.proto.DeleteRangeRequest;
import org.bellwether.etcd.proto.DeleteRangeResponse;
import org.bellwether.etcd.proto.Header;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.PutRequest;
import org.bellwether.etcd.proto.PutResponse;
import org.bellwether.etcd.proto.RequestOp;
import org.bellwether.etcd.proto.TxnRequest;
import org.bellwether.etcd.proto.TxnResponse;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.store.EtcdTerms;

/// Translates a transaction of etcd to a [Txn], and its result back.
final class TxnTranslation {
    private final long compacted;

    /// @param compacted see [EtcdNode#compacted]
    TxnTranslation(long compacted) {
        this.compacted = compacted;
    }

    /// @throws RpcError if the request is invalid
    Txn txnOf(TxnRequest request) {
        var txn = translate(request);
        WrittenKeys.requireDistinct(txn);
        return txn;
    }

    private Txn translate(TxnRequest request) {
        return new Txn(request.getCompareList().stream().map(TxnTranslation::compareOf).toList(),
                translate(request.getSuccessList()), translate(request.getFailureList()));
    }

    private List<Txn.Op> translate(List<RequestOp> requests) {
        var operations = new ArrayList<Txn.Op>(requests.size());
        for (var op : requests) {
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> addReads(RangeSelection.of(op.getRequestRange()), operations);
                case REQUEST_PUT -> operations.add(putOf(op.getRequestPut()));
                case REQUEST_DELETE_RANGE -> operations.add(deleteOf(op.getRequestDeleteRange()));
                case REQUEST_TXN -> operations.add(new Txn.Nested(translate(op.getRequestTxn())));
                case REQUEST_NOT_SET -> throw RpcError.Known.KEY_NOT_FOUND.error();
            }
        }
        return operations;
    }

    private void addReads(RangeSelection selection, List<Txn.Op> operations) {
        selection.requireNotBelow(compacted);
        var range = selection.range();
        operations.add(new Txn.Get(selection.request().getCountOnly()
                ? selection.count(range)
                : selection.read(range,
                        selection.takesFirstKeys() ? selection.limit() : Long.MAX_VALUE)));
        if (needsCount(selection)) operations.add(new Txn.Get(selection.count(range)));
    }

    /// Whether a second read counts the keys, because the first one ends at the limit.
    private static boolean needsCount(RangeSelection selection) {
        return !selection.request().getCountOnly() && selection.takesFirstKeys()
                && selection.request().getLimit() > 0 && !selection.range().isOneKey();
    }

    static Txn.Op putOf(PutRequest request) {
        var put = new Txn.Put(EtcdTerms.keyOf(request.getKey()),
                EtcdTerms.bytesOf(request.getValue()), Expiry.NEVER,
                Traits.ofLease(request.getLease()), request.getPrevKv());
        if (request.getIgnoreValue() && !request.getValue().isEmpty())
            throw RpcError.Known.VALUE_PROVIDED.error();
        if (request.getIgnoreLease() && request.getLease() != Traits.NO_LEASE)
            throw RpcError.Known.LEASE_PROVIDED.error();
        return request.getIgnoreValue() || request.getIgnoreLease()
                ? new Txn.Update(put, request.getIgnoreValue(), request.getIgnoreLease())
                : put;
    }

    static Txn.Delete deleteOf(DeleteRangeRequest request) {
        return new Txn.Delete(EtcdTerms.rangeOf(request.getKey(), request.getRangeEnd()),
                request.getPrevKv());
    }

    private static Txn.Compare compareOf(Compare compare) {
        var range = EtcdTerms.rangeOf(compare.getKey(), compare.getRangeEnd());
        var relation = switch (compare.getResult()) {
            case EQUAL -> Txn.Relation.EQUAL;
            case NOT_EQUAL -> Txn.Relation.NOT_EQUAL;
            case LESS -> Txn.Relation.LESS;
            case GREATER -> Txn.Relation.GREATER;
            case UNRECOGNIZED -> throw RpcError.Code.INVALID_ARGUMENT.error("unknown comparison");
        };
        var target = switch (compare.getTarget()) {
            case VERSION -> Txn.Target.VERSION;
            case CREATE -> Txn.Target.CREATED;
            case MOD -> Txn.Target.MODIFIED;
            case LEASE -> Txn.Target.LEASE;
            case VALUE -> Txn.Target.VALUE;
            case UNRECOGNIZED -> throw RpcError.Code.INVALID_ARGUMENT.error("unknown target");
        };
        long number = switch (target) {
            case VERSION -> compare.getVersion();
            case CREATED -> storeNumberOf(compare.getCreateRevision(), relation);
            case MODIFIED -> storeNumberOf(compare.getModRevision(), relation);
            case LEASE -> compare.getLease();
            case VALUE -> 0;
        };
        return new Txn.Compare(range, target, relation, number,
                EtcdTerms.bytesOf(compare.getValue()));
    }

    /// An absent key has the revision 0 on both sides, and no key has etcd's revision 1.
    private static long storeNumberOf(long number, Txn.Relation relation) {
        if (number != 1) return number > 1 ? number - 1 : number;
        return switch (relation) {
            case EQUAL, NOT_EQUAL -> -1;
            case LESS -> 1;
            case GREATER -> 0;
        };
    }

    /// @param header of the outermost response; those within have only its revision
    static TxnResponse responseOf(TxnRequest request, Result.Branch branch, Header header) {
        var inner = Header.newBuilder().setRevision(header.getRevision()).build();
        var response = TxnResponse.newBuilder().setHeader(header).setSucceeded(branch.succeeded());
        var results = branch.results().iterator();
        for (var op : branch.succeeded() ? request.getSuccessList() : request.getFailureList()) {
            var result = results.next();
            var part = response.addResponsesBuilder();
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> {
                    var selection = RangeSelection.of(op.getRequestRange());
                    var counted = (Result.Range) (needsCount(selection) ? results.next() : result);
                    part.setResponseRange(selection.respond(inner, ((Result.Range) result).items(),
                            counted.count()));
                }
                case REQUEST_PUT -> part.setResponsePut(putResponseOf(result, inner));
                case REQUEST_DELETE_RANGE ->
                    part.setResponseDeleteRange(deleteResponseOf(result, inner));
                case REQUEST_TXN -> part.setResponseTxn(
                        responseOf(op.getRequestTxn(), (Result.Branch) result, inner));
                case REQUEST_NOT_SET -> throw new IllegalStateException("it was refused");
            }
        }
        return response.build();
    }

    static PutResponse putResponseOf(Result result, Header header) {
        var response = PutResponse.newBuilder().setHeader(header);
        previousIn(result).forEach(response::setPrevKv);
        return response.build();
    }

    static DeleteRangeResponse deleteResponseOf(Result result, Header header) {
        return DeleteRangeResponse.newBuilder().setHeader(header)
                .setDeleted(((Result.Range) result).count()).addAllPrevKvs(previousIn(result))
                .build();
    }

    private static List<KeyValue> previousIn(Result result) {
        return ((Result.Range) result).items().stream().filter(Item::isString)
                .map(TxnTranslation::previousOf).toList();
    }

    /// The write is applied, so the error has a status after which clients do not repeat it.
    private static KeyValue previousOf(Item item) {
        if (item.hasValue()) return EtcdTerms.keyValueOf(item, true);
        throw RpcError.Code.DATA_LOSS.error("the write was applied, but the previous value of '"
                + item.key() + "' had " + item.bytes() + " bytes, and this port returns at most "
                + Limits.ITEM_BYTES_MAX);
    }
}
