package org.bellwether.etcd.keys;

import com.google.protobuf.CodedOutputStream;
import java.util.Collection;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.bellwether.api.Consistency;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.RangeRead;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.RangePages;

/// Answers one range request, of any size, in little memory.
///
/// A gRPC message begins with its length. So a first pass over the range counts keys and bytes, and keeps
/// only the first keys. A second pass reads the others at the same revision, as fast as the client takes
/// them. Only keys that must be sorted are all held in memory.
final class RangeAnswer {
    private static final int KEPT_BYTES_MAX = 1024 * 1024;

    private final EtcdNode node;
    private final Rpc rpc;
    private final RangeSelection selection;
    private final RangePages pages;
    /// The keys so far that the response has, or its first ones.
    private final NavigableSet<Item> kept;
    private long keptBytes;
    private long count;
    private long accepted;
    /// The keys that are left for the second pass.
    private long restKeys;
    private long restBytes;

    RangeAnswer(EtcdNode node, Rpc rpc, RangeSelection selection, Consistency consistency) {
        this.node = node;
        this.rpc = rpc;
        this.selection = selection;
        this.pages = new RangePages(node, rpc, selection.range(), consistency, selection.at());
        this.kept = new TreeSet<>(selection.order());
    }

    /// Sends the response, and ends the call.
    void send() {
        scan(selection.range(), () -> {
            var keys = keysOf(kept);
            if (restKeys == 0) {
                rpc.answer(head().addAllKvs(keys.getKvsList()).build());
                return;
            }
            rpc.sendHead(head().build(), keys.getSerializedSize() + restBytes);
            rpc.sendKeys(keys);
            var rest = selection.after(kept.getLast().key());
            forget();
            sendRest(rest);
        });
    }

    /// Passes on the response to a request with the limit 1.
    void collect(Consumer<RangeResponse> done) {
        scan(selection.range(), () -> {
            var response = head().mergeFrom(keysOf(kept)).build();
            forget();
            done.accept(response);
        });
    }

    private void forget() {
        kept.clear();
        rpc.release(keptBytes);
    }

    private RangeResponse.Builder head() {
        selection.requireNotBelow(node.compacted());
        return selection.head(
                selection.at() == null ? node.header(pages.revision()) : node.header(), count,
                accepted);
    }

    private RangeResponse keysOf(Collection<Item> items) {
        var keys = RangeResponse.newBuilder();
        items.forEach(item -> keys.addKvs(selection.keyValueOf(item)));
        return keys.build();
    }

    private void scan(KeyRange part, Runnable done) {
        pages.read(nextRead(part), page -> {
            count += page.count();
            page.items().stream().filter(selection::accepts).forEach(this::take);
            var rest = page.rest();
            if (rest == null)
                done.run();
            else
                scan(rest, done);
        });
    }

    private RangeRead nextRead(KeyRange part) {
        long missing = selection.limit() - accepted;
        // With filters, only a key beyond the limit tells that there are more.
        boolean hasAll = selection.isInKeyOrder() && missing < (selection.hasFilters() ? 0 : 1);
        if (hasAll || selection.request().getCountOnly()) return selection.count(part);
        return selection.read(part, selection.takesFirstKeys() ? missing : Long.MAX_VALUE);
    }

    private void take(Item item) {
        accepted++;
        if (selection.isInKeyOrder()) {
            if (accepted > selection.limit()) return;
            if (keptBytes > KEPT_BYTES_MAX) {
                restKeys++;
                restBytes += CodedOutputStream.computeMessageSize(RangeResponse.KVS_FIELD_NUMBER,
                        selection.keyValueOf(item));
                return;
            }
        }
        rpc.hold(memoryOf(item));
        keptBytes += memoryOf(item);
        kept.add(item);
        if (kept.size() <= selection.limit()) return;
        long freed = memoryOf(kept.removeLast());
        keptBytes -= freed;
        rpc.release(freed);
    }

    /// With its objects, and its copy in the response.
    private static long memoryOf(Item item) {
        return 2L * item.size() + 4 * Limits.ITEM_OVERHEAD_BYTES;
    }

    private void sendRest(KeyRange part) {
        long keys = selection.hasFilters() ? Long.MAX_VALUE : restKeys;
        rpc.whenWritable(() -> pages.read(selection.read(part, keys), page -> {
            var items = page.items().stream().filter(selection::accepts).limit(restKeys).toList();
            rpc.sendKeys(keysOf(items));
            restKeys -= items.size();
            if (restKeys == 0)
                rpc.finish();
            else
                sendRest(
                        Objects.requireNonNull(page.rest(), "the same revision has the same keys"));
        }));
    }
}
