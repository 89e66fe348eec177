package org.bellwether.api;

import java.util.Objects;

/// **Internal:** not for applications.
///
/// A change of the scripts and functions that clients have loaded.
/// The tables hold them as one string of bytes, which only programs that serve clients understand.
/// Deleting all keys keeps it.
///
/// As a command, its response is [Result.Done]. It takes no revision. Another change in the meantime
/// is a [Refusal.Conflict].
///
/// @param version number of changes so far, including this one
public record ScriptEdit(long version, Kind kind, Bytes content) implements Command {
    public enum Kind {
        /// The content follows the stored one.
        APPEND,
        /// The content replaces the stored one.
        REPLACE,
        /// Like [#REPLACE], for a content that is not longer. It may use the reserve of a full disk.
        SHRINK
    }

    public ScriptEdit {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(content, "content");
    }

    @Override
    public boolean onlyRemoves() {
        return kind == Kind.SHRINK;
    }

    @Override
    public long bytes() {
        return content.length();
    }

    @Override
    public String toString() {
        return "ScriptEdit[version=" + version + ", " + kind + ", " + bytes() + " bytes]";
    }
}
