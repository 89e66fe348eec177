package org.bellwether.resp.connection;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.api.Outcome;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.redis.toolkit.ReplyFormats;
import org.bellwether.redis.toolkit.ReplyWriter;
import org.bellwether.resp.protocol.RespWriter;
import org.jspecify.annotations.Nullable;

/// Lists or counts all keys that meet a condition, among those that the client may read. It reads and encodes one page of keys per turn of the event loop, so that other
/// requests are not delayed.
public final class KeyListing implements Consumer<Outcome> {
    private final RespRequest request;
    private final Bytes prefix;
    private final Predicate<byte[]> condition;
    private final int countMax;
    private final boolean countsOnly;
    private final RespWriter page = RespWriter.onHeap();
    private final List<Result> encodedPages = new ArrayList<>();
    private long count;
    private long bytes;

    private KeyListing(RespRequest request, Bytes prefix, Predicate<byte[]> condition,
            int countMax, boolean countsOnly) {
        this.request = request;
        this.prefix = prefix;
        this.condition = condition;
        this.countMax = countMax;
        this.countsOnly = countsOnly;
        request.setFormat(countsOnly ? ReplyFormats.NUMBER : this::writePages);
    }

    /// Replies with an array of keys.
    ///
    /// @param prefix of all keys that meet the condition; only keys with it are read
    public static void list(RespRequest request, Bytes prefix, Predicate<byte[]> condition) {
        new KeyListing(request, prefix, condition, Integer.MAX_VALUE, false).readPage(null);
    }

    /// Replies with an array of at most `countMax` keys.
    public static void list(RespRequest request, Predicate<byte[]> condition, int countMax) {
        new KeyListing(request, Bytes.EMPTY, condition, countMax, false).readPage(null);
    }

    /// Replies with the number of keys.
    public static void count(RespRequest request, Predicate<byte[]> condition) {
        new KeyListing(request, Bytes.EMPTY, condition, Integer.MAX_VALUE, true).readPage(null);
    }

    private void readPage(@Nullable Bytes after) {
        ReadablePage.read(request, new Read.Scan(prefix, after, Limits.SCAN_KEYS_MAX), this);
    }

    @Override
    public void accept(Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied(Result.TypedPage(var keys, var _), var at))) {
            request.accept(outcome);
            return;
        }
        long reserved = bytes;
        for (var key : keys) {
            if (count == countMax) break;
            if (condition.test(key.array())) add(key);
        }
        if (bytes > reserved) encodedPages.add(new Result.Output(Bytes.wrap(page.takeBytes())));
        if (bytes > Limits.RESP_REPLY_BYTES_MAX) {
            request.accept(new Outcome.Refused(new Refusal.OverLimit("reply", bytes,
                    Limits.RESP_REPLY_BYTES_MAX, "bytes of memory")));
        } else if (!request.reserve(bytes - reserved)) {
            request.accept(request.outOfMemory());
        } else if (keys.size() < Limits.SCAN_KEYS_MAX || count == countMax
                || !request.isWanted()) {
            request.accept(new Outcome.Applied(
                    countsOnly ? new Result.Amount(count) : new Result.Batch(encodedPages), at));
        } else {
            request.session().server().loop().execute(() -> readPage(keys.getLast()));
        }
    }

    private void add(Bytes key) {
        count++;
        if (countsOnly) return;
        page.bulkString(key);
        bytes += key.length() + RespRequest.KEY_BYTES;
    }

    private void writePages(Result pages, ReplyWriter out) {
        out.array(count);
        for (var each : ((Result.Batch) pages).results())
            out.encoded(((Result.Output) each).bytes().array());
    }
}
