package org.bellwether.etcd.keys;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Item;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Limits;
import org.bellwether.api.Result;
import org.bellwether.etcd.proto.RangeResponse;
import org.bellwether.etcd.rpc.Rpc;
import org.bellwether.etcd.store.EtcdNode;
import org.bellwether.etcd.store.RangePages;
import org.jspecify.annotations.Nullable;

/// Answers one range request, of any size, in little memory.
///
/// A gRPC message begins with its length. So a first pass over the range counts keys and bytes, and keeps
/// only the first pages. A second pass reads the others at the same revision, as fast as the client takes
/// them. Only keys that must be sorted are all held in memory.
final class RangeAnswer {
    private static final int KEPT_BYTES_MAX = 4 * 1024 * 1024;
    /// A shorter response is sent in one piece.
    private static final int WHOLE_BYTES_MAX = 256 * 1024;

    private final EtcdNode node;
    private final Rpc rpc;
    private final RangeSelection selection;
    private final RangePages pages;
    /// The keys so far, if they must be sorted.
    private final NavigableSet<Item> sorted;
    /// Otherwise the keys of a short first page, and the encoded pages behind it.
    private RangeResponse first = RangeResponse.getDefaultInstance();
    private final Deque<byte[]> kept = new ArrayDeque<>(0);
    private long heldBytes;
    private long count;
    private long accepted;
    /// The keys that are left for the second pass; null if there are none.
    private @Nullable KeyRange rest;
    private long restKeys;
    private long restBytes;
    private Bytes lastKey = Bytes.EMPTY;

    RangeAnswer(EtcdNode node, Rpc rpc, RangeSelection selection, Consistency consistency) {
        this.node = node;
        this.rpc = rpc;
        this.selection = selection;
        this.pages = new RangePages(node, rpc, selection.range(), consistency, selection.at());
        this.sorted = new TreeSet<>(selection.order());
    }

    /// Sends the response, and ends the call.
    void send() {
        scan(selection.range(), () -> {
            if (kept.isEmpty() && rest == null) {
                rpc.answer(wholeResponse());
                return;
            }
            kept.addFirst(first.toByteArray());
            rpc.sendHead(head().build(), heldBytes + restBytes);
            sendParts();
        });
    }

    /// Passes on the response to a request that sorts by something else than the key.
    void collect(Consumer<RangeResponse> done) {
        scan(selection.range(), () -> done.accept(wholeResponse()));
    }

    private RangeResponse wholeResponse() {
        rpc.release(heldBytes);
        return head().mergeFrom(selection.isInKeyOrder() ? first : keysOf(sorted)).build();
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

    private List<Item> acceptedIn(Result.Range page) {
        return selection.hasFilters()
                ? page.items().stream().filter(selection::accepts).toList()
                : page.items();
    }

    private static List<Item> firstOf(List<Item> items, long keys) {
        return items.subList(0, Math.clamp(keys, 0, items.size()));
    }

    /// @param part null at the end
    private void scan(@Nullable KeyRange part, Runnable done) {
        long missing = selection.limit() - accepted;
        // With filters, only a key beyond the limit tells that there are more.
        boolean hasAll = selection.isInKeyOrder() && missing < (selection.hasFilters() ? 0 : 1);
        if (part == null) {
            done.run();
        } else if (hasAll || selection.request().getCountOnly()) {
            // The node indexes what is counted, and that should include the first keys.
            count = 0;
            count(selection.range(), done);
        } else {
            pages.read(selection.read(part, selection.takesFirstKeys() ? missing : Long.MAX_VALUE),
                    page -> {
                        var items = acceptedIn(page);
                        if (selection.isInKeyOrder())
                            take(part, firstOf(items, missing));
                        else
                            items.forEach(this::sortIn);
                        count += page.count();
                        accepted += items.size();
                        scan(page.rest(), done);
                    });
        }
    }

    private void count(KeyRange part, Runnable done) {
        pages.read(selection.count(part), page -> {
            count += page.count();
            var uncounted = page.rest();
            if (uncounted == null)
                done.run();
            else
                count(uncounted, done);
        });
    }

    /// @param part begins with these items
    private void take(KeyRange part, List<Item> items) {
        if (items.isEmpty()) return;
        var keys = keysOf(items);
        int bytes = keys.getSerializedSize();
        boolean isTooMuch = heldBytes + bytes > KEPT_BYTES_MAX || rpc.isMemoryScarceFor(bytes);
        if (rest == null && isTooMuch && pages.canReadAgain()) rest = part;
        if (rest != null) {
            restKeys += items.size();
            restBytes += bytes;
            lastKey = items.getLast().key();
            return;
        }
        rpc.hold(bytes);
        if (heldBytes == 0 && bytes <= WHOLE_BYTES_MAX)
            first = keys;
        else
            kept.add(keys.toByteArray());
        heldBytes += bytes;
    }

    private void sortIn(Item item) {
        rpc.hold(memoryOf(item));
        heldBytes += memoryOf(item);
        sorted.add(item);
        if (sorted.size() <= selection.limit()) return;
        long freed = memoryOf(sorted.removeLast());
        heldBytes -= freed;
        rpc.release(freed);
    }

    /// With its objects, and its copy in the response.
    private static long memoryOf(Item item) {
        return 2L * item.size() + 4 * Limits.ITEM_OVERHEAD_BYTES;
    }

    private void sendParts() {
        while (!kept.isEmpty() && rpc.isWritable()) {
            rpc.release(kept.getFirst().length);
            rpc.sendKeys(kept.removeFirst());
        }
        var part = rest;
        if (!kept.isEmpty())
            rpc.whenWritable(this::sendParts);
        else if (part == null)
            rpc.finish();
        else
            rpc.whenWritable(() -> readAgain(part));
    }

    private void readAgain(KeyRange part) {
        pages.read(selection.read(part, selection.hasFilters() ? Long.MAX_VALUE : restKeys),
                page -> {
                    var items = firstOf(acceptedIn(page), restKeys);
                    var keys = keysOf(items).toByteArray();
                    restKeys -= items.size();
                    restBytes -= keys.length;
                    rest = restKeys == 0 ? null : page.rest();
                    boolean isAtEnd = rest == null;
                    if (isAtEnd
                            ? restKeys != 0 || restBytes != 0
                                    || !items.getLast().key().equals(lastKey)
                            : restBytes <= 0)
                        throw new IllegalStateException("two reads of one revision differ");
                    rpc.sendKeys(keys);
                    sendParts();
                });
    }
}
