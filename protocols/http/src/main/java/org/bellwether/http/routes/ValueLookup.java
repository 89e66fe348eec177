package org.bellwether.http.routes;

import java.time.Duration;
import java.util.Arrays;
import java.util.function.Consumer;
import org.bellwether.api.Bytes;
import org.bellwether.api.Consistency;
import org.bellwether.api.Outcome;
import org.bellwether.contract.Listing;
import org.bellwether.frontend.security.UserStore;
import org.jspecify.annotations.Nullable;

/// Finds the large values of the items in one response. Ranges, transactions and the history leave
/// them out, so they come from a view in which the key is still unchanged.
final class ValueLookup {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final @Nullable Listing given;
    /// Null if no newer view can have a value that the given one lacks.
    private final @Nullable UserStore store;
    private final Runnable onClose;
    private @Nullable Listing newest;
    private boolean isClosed;

    private ValueLookup(@Nullable Listing given, @Nullable UserStore store, Runnable onClose) {
        this.given = given;
        this.store = store;
        this.onClose = onClose;
    }

    /// For the items that a listing has returned.
    static ValueLookup inListing(Listing listing, Runnable onClose) {
        return new ValueLookup(listing, null, onClose);
    }

    /// @param before is searched before the newest data, and closed with this
    static ValueLookup inStore(UserStore store, @Nullable Listing before) {
        return new ValueLookup(before, store, () -> {
            if (before != null) before.close();
        });
    }

    /// @param done gets null if the value exists no more
    void read(Listing.Slice slice, Consumer<@Nullable Bytes> done, Consumer<String> failed) {
        Consumer<Outcome> refused = outcome -> failed.accept(outcome.toString());
        if (slice.item().hasValue()) {
            done.accept(Bytes.wrap(Arrays.copyOfRange(slice.item().value().value().array(),
                    slice.from(), slice.to())));
        } else if (given == null || store != null && !given.isOpen()) {
            readNewest(slice, done, refused);
        } else {
            given.readValue(slice, TIMEOUT, bytes -> {
                if (bytes == null)
                    readNewest(slice, done, refused);
                else
                    done.accept(bytes);
            }, refused);
        }
    }

    private void readNewest(Listing.Slice slice, Consumer<@Nullable Bytes> done,
            Consumer<Outcome> refused) {
        var modified = slice.item().value().modified();
        if (store == null) {
            done.accept(null);
        } else if (newest != null && newest.isOpen()
                && newest.revision().compareTo(modified) >= 0) {
            newest.readValue(slice, TIMEOUT, done, refused);
        } else {
            closeNewest();
            store.openValues(new Consistency.AtLeast(modified), TIMEOUT, opened -> {
                newest = opened;
                if (isClosed) closeNewest();
                opened.readValue(slice, TIMEOUT, done, refused);
            }, refused);
        }
    }

    /// Frees the view that was opened for the last values, because a watch can last for days.
    void closeNewest() {
        var open = newest;
        newest = null;
        if (open != null) open.close();
    }

    void close() {
        isClosed = true;
        closeNewest();
        onClose.run();
    }
}
