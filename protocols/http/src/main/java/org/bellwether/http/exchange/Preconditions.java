package org.bellwether.http.exchange;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import org.bellwether.api.AsciiNumbers;
import org.bellwether.api.Bytes;
import org.bellwether.api.Condition;
import org.bellwether.api.Revision;
import org.jspecify.annotations.Nullable;

/// Translates `If-Match` and `If-None-Match` (RFC 9110 §13.1) into conditions on revisions.
///
/// The entity tag of a value is its revision in quotes. The JSON object that describes the key is
/// another representation, so it has a tag of its own (§8.8.3.3): `"17-json"`. Otherwise a cache
/// could answer with the value when JSON is wanted. `If-Match` accepts both, because both say that
/// the key has not changed.
public final class Preconditions {
    /// The condition for a tag that no node has issued. No store reaches this revision.
    public static final Condition FOREIGN_TAG = new Condition.At(new Revision(Long.MAX_VALUE));
    private static final String JSON_END = "-json\"";

    private Preconditions() {}

    /// Returns the condition of a write. The state machine decides it.
    public static Condition ofWrite(HttpHeaders headers) {
        var match = single(headers, HttpHeaderNames.IF_MATCH, "If-Match");
        var noneMatch = single(headers, HttpHeaderNames.IF_NONE_MATCH, "If-None-Match");
        if (match == null && noneMatch == null) return Condition.ALWAYS;
        if (match != null && noneMatch != null) {
            throw BadRequest.of("If-Match and If-None-Match cannot be combined in a write");
        }
        if (match != null) {
            return match.equals("*") ? Condition.EXISTS : match(match);
        }
        if ("*".equals(noneMatch)) return Condition.ABSENT;
        throw BadRequest.of("If-None-Match of a write takes only *");
    }

    /// Decides the condition of a read: returns [#PASSED], [#NOT_MODIFIED] or [#FAILED]. A tag that
    /// is no revision is not an error, it just does not match (RFC 9110 §8.8.3).
    ///
    /// @param modified revision of the key's last change
    /// @param selected tag of the representation that the client gets
    public static int ofRead(HttpHeaders headers, Revision modified, String selected) {
        var match = FieldList.of(headers, HttpHeaderNames.IF_MATCH);
        if (match != null
                && !matches(match, List.of(tag(modified), jsonTag(modified)), "If-Match"))
            return FAILED;
        var noneMatch = FieldList.of(headers, HttpHeaderNames.IF_NONE_MATCH);
        return noneMatch != null && matches(noneMatch, List.of(selected), "If-None-Match")
                ? NOT_MODIFIED
                : PASSED;
    }

    static final int PASSED = 0;
    public static final int NOT_MODIFIED = 304;
    public static final int FAILED = 412;

    private static boolean matches(List<String> tags, List<String> current, String header) {
        if (tags.equals(List.of("*"))) return true;
        if (tags.isEmpty()) throw malformedTag(header, "");
        boolean found = false;
        for (var tag : tags) {
            boolean weak = tag.startsWith("W/");
            var opaque = weak ? tag.substring(2) : tag;
            if (!isOpaqueTag(opaque)) throw malformedTag(header, tag);
            // `If-Match` compares strongly, so a weak tag never matches (§13.1.1).
            boolean counts = !weak || header.equals("If-None-Match");
            found |= counts && current.contains(opaque);
        }
        return found;
    }

    /// Whether the text is quoted and has no quotes inside.
    private static boolean isOpaqueTag(String text) {
        return text.length() >= 2 && text.startsWith("\"")
                && text.indexOf('"', 1) == text.length() - 1;
    }

    private static BadRequest malformedTag(String header, String got) {
        return BadRequest.of(header + " takes entity tags in quotes, as in \"17\", or *; got "
                + quote(got));
    }

    private static @Nullable String single(HttpHeaders headers, CharSequence field,
            String header) {
        if (!headers.contains(field)) return null;
        var values = headers.getAll(field);
        if (values.size() > 1) throw BadRequest.of(header + " is given twice");
        return values.getFirst().strip();
    }

    /// Parses the tag of a write. A proxy that compresses makes a tag weak, or adds to it. Such a tag
    /// is well-formed, and matches no revision (§13.1.1).
    private static Condition match(String tag) {
        if (!isOpaqueTag(tag.startsWith("W/") ? tag.substring(2) : tag)) {
            throw BadRequest.of("If-Match takes a revision in quotes, as in \"17\", or *; got "
                    + quote(tag));
        }
        try {
            int end = tag.length() - (tag.endsWith(JSON_END) ? JSON_END.length() : 1);
            var revision = new Revision(AsciiNumbers.parseLong(tag.substring(1, end)));
            // No node issues "+17" or "017".
            boolean isIssued = tag(revision).equals(tag) || jsonTag(revision).equals(tag);
            return isIssued ? new Condition.At(revision) : FOREIGN_TAG;
        } catch (IllegalArgumentException noRevision) {
            return FOREIGN_TAG;
        }
    }

    private static String quote(String tag) {
        return "'" + Bytes.utf8(tag) + "'";
    }

    public static String jsonTag(Revision modified) {
        return "\"" + modified.number() + JSON_END;
    }

    public static String tag(Revision modified) {
        return "\"" + modified.number() + "\"";
    }
}
