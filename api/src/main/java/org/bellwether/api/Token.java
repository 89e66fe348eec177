package org.bellwether.api;

import org.jspecify.annotations.Nullable;

/// The position of a write in the log: the term of the leader that appended it, and the index of its entry. Unlike a
/// revision, a token is known before the write is applied. It also tells whether a write was lost in a failover: the
/// log then holds an entry of another term at this index, or none.
public record Token(long term, long index) {
    public Token {
        if (term < 1 || index < 1)
            throw new IllegalArgumentException("no write is at " + term + "." + index);
    }

    /// Parses the result of [#toString], such as `3.17`.
    ///
    /// @return null if the text is not a token
    public static @Nullable Token parse(String text) {
        int dot = text.indexOf('.');
        if (dot < 0) return null;
        try {
            long term = AsciiNumbers.parseLong(text.substring(0, dot));
            long index = AsciiNumbers.parseLong(text.substring(dot + 1));
            return term < 1 || index < 1 ? null : new Token(term, index);
        } catch (NumberFormatException invalid) {
            return null;
        }
    }

    @Override
    public String toString() {
        return term + "." + index;
    }
}
