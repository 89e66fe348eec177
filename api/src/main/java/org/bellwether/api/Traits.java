package org.bellwether.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The things that a [Txn.Put] stores beside a value. They go when the value is replaced or deleted,
/// and stay when it is edited or gets another expiry time.
///
/// @param lease           the key is deleted when this lease ends; [#NO_LEASE] for none
/// @param contentType     HTTP's `Content-Type`; empty for none
/// @param contentEncoding HTTP's `Content-Encoding`; empty for none
public record Traits(long lease, String contentType, String contentEncoding) {
    /// No lease has this ID.
    public static final long NO_LEASE = 0;
    /// The traits of most keys.
    public static final Traits NONE = new Traits(NO_LEASE, "", "");
    private static final int CHARS_MAX = 256;

    public Traits {
        Objects.requireNonNull(contentType, "contentType");
        Objects.requireNonNull(contentEncoding, "contentEncoding");
    }

    /// Returns the traits of a key that has only a lease.
    public static Traits ofLease(long lease) {
        return new Traits(lease, "", "");
    }

    /// Both texts become headers.
    @Nullable
    Refusal check() {
        var text = contentType + contentEncoding;
        return text.length() <= CHARS_MAX && text.chars().allMatch(c -> c >= ' ' && c < 0x7f)
                ? null
                : new Refusal.Malformed("a content type and its encoding are printable ASCII, and"
                        + " have at most " + CHARS_MAX + " characters together");
    }
}
