package org.bellwether.etcd.keys;

import java.util.Comparator;
import java.util.List;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Revision;
import org.bellwether.etcd.proto.Header;
import org.bellwether.etcd.proto.KeyValue;
import org.bellwether.etcd.proto.RangeRequest;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.rpc.RpcError;
import org.bellwether.etcd.store.EtcdTerms;
import org.jspecify.annotations.Nullable;

/// Which keys of a range a request wants, and in which order.
record RangeSelection(RangeRequest request, KeyRange range) {
    /// @throws RpcError if the request is invalid
    static RangeSelection of(RangeRequest request) {
        if (request.getSortOrder() == RangeRequest.SortOrder.UNRECOGNIZED
                || request.getSortTarget() == RangeRequest.SortTarget.UNRECOGNIZED)
            throw RpcError.Known.INVALID_SORT.error();
        return new RangeSelection(request,
                EtcdTerms.rangeOf(request.getKey(), request.getRangeEnd()));
    }

    /// Returns null for the newest revision.
    @Nullable
    Revision at() {
        return request.getRevision() > 0 ? EtcdTerms.revisionOf(request.getRevision()) : null;
    }

    /// @throws RpcError if the request names a revision below this one
    void requireNotBelow(long compacted) {
        if (request.getRevision() > 0 && request.getRevision() < compacted)
            throw RpcError.Known.COMPACTED.error();
    }

    long limit() {
        return request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
    }

    /// Whether the store returns the keys in the order of the response.
    boolean isInKeyOrder() {
        return request.getSortTarget() == RangeRequest.SortTarget.KEY;
    }

    private boolean isDescending() {
        return request.getSortOrder() == RangeRequest.SortOrder.DESCEND;
    }

    boolean hasFilters() {
        return (request.getMinModRevision() | request.getMaxModRevision()
                | request.getMinCreateRevision() | request.getMaxCreateRevision()) != 0;
    }

    /// Whether the response has the first keys that the store returns, up to the limit.
    boolean takesFirstKeys() {
        return isInKeyOrder() && !hasFilters();
    }

    /// Returns the read for so many keys of a part of the range.
    RangeRead read(KeyRange part, long keys) {
        boolean needsValues = !request.getKeysOnly()
                || request.getSortTarget() == RangeRequest.SortTarget.VALUE;
        return new RangeRead(part, at(), Math.clamp(keys, 1, Integer.MAX_VALUE),
                needsValues ? RangeRead.Shows.VALUES : RangeRead.Shows.KEYS, isReverse(), null);
    }

    RangeRead count(KeyRange part) {
        return new RangeRead(part, at(), 1, RangeRead.Shows.COUNT, isReverse(), null);
    }

    private boolean isReverse() {
        return isInKeyOrder() && isDescending();
    }

    boolean accepts(Item item) {
        return isWithin(item.value().modified(), request.getMinModRevision(),
                request.getMaxModRevision())
                && isWithin(item.value().created(), request.getMinCreateRevision(),
                        request.getMaxCreateRevision());
    }

    private static boolean isWithin(Revision revision, long min, long max) {
        long number = EtcdTerms.numberOf(revision);
        return number >= min && (max == 0 || number <= max);
    }

    Comparator<Item> order() {
        Comparator<Item> rising = switch (request.getSortTarget()) {
            case KEY, UNRECOGNIZED -> Comparator.comparing(Item::key);
            case VERSION -> Comparator.comparingLong(item -> item.value().version());
            case CREATE -> Comparator.comparing(item -> item.value().created());
            case MOD -> Comparator.comparing(item -> item.value().modified());
            case VALUE -> Comparator.comparing(item -> item.value().value());
        };
        return (isDescending() ? rising.reversed() : rising).thenComparing(Item::key);
    }

    KeyValue keyValueOf(Item item) {
        return EtcdTerms.keyValueOf(item, !request.getKeysOnly());
    }

    /// Returns a response without its keys.
    ///
    /// @param count    of all keys in the range
    /// @param accepted the number of those that the filters accept, or any number above the limit
    RangeResponse.Builder head(Header header, long count, long accepted) {
        return RangeResponse.newBuilder().setHeader(header).setCount(count)
                .setMore(!request.getCountOnly() && (hasFilters() ? accepted : count) > limit());
    }

    /// Returns the response for all items that were read at once.
    RangeResponse respond(Header header, List<Item> items, long count) {
        var accepted = items.stream().filter(this::accepts).sorted(order()).toList();
        var response = head(header, count, accepted.size());
        if (!request.getCountOnly())
            accepted.stream().limit(limit()).map(this::keyValueOf).forEach(response::addKvs);
        return response.build();
    }
}
