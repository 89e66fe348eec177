package org.bellwether.server.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import java.util.HexFormat;
import java.util.zip.CRC32C;
import org.bellwether.api.Bytes;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// Writes outcomes as the recordings contain them, so these texts must never change.
final class StableText {
    private static final int SHOWN_BYTES_MAX = 160;

    private StableText() {}

    static String of(Outcome outcome) {
        if (outcome instanceof Outcome.Applied(var result, var at))
            return of(result) + " at " + at.number();
        if (outcome instanceof Outcome.Refused(var why)) return "refused: " + of(why);
        throw new IllegalArgumentException("no entry has the outcome " + outcome);
    }

    private static String of(Result result) {
        return switch (result) {
            case Result.Written(boolean created) -> created ? "created" : "replaced";
            case Result.Deleted(boolean existed) -> existed ? "deleted" : "not deleted";
            case Result.Done _ -> "done";
            case Result.Absent _ -> "absent";
            case Result.Found(var value) -> "found " + of(value);
            case Result.Before(var value) -> "before " + of(value);
            case Result.Described(var history, var type, var encoding, long bytes) ->
                type + " as " + encoding + " of " + bytes + " bytes " + of(history);
            case Result.Timed(boolean done) -> done ? "timed" : "not timed";
            case Result.Amount(long value) -> "amount " + value;
            case Result.Text(var digits) -> "text " + of(digits);
            case Result.Output(var bytes) -> "reply " + of(bytes);
            case Result.Batch(var results) ->
                results.stream().map(StableText::of).collect(joining(", ", "batch [", "]"));
            case Result.Steps(var outcomes) ->
                outcomes.stream().map(StableText::of).collect(joining("; ", "[", "]"));
            default -> throw new IllegalArgumentException("no entry has the result " + result);
        };
    }

    private static String of(Refusal refusal) {
        return switch (refusal) {
            case Refusal.ConditionFailed(var current, var at) ->
                "condition failed at " + at.number() + " on " + of(current);
            case Refusal.OverLimit(var what, long actual, long limit, var unit) ->
                what + " of " + actual + " " + unit + " exceeds " + limit;
            case Refusal.Malformed(var what) -> "malformed, " + what;
            case Refusal.Conflict(var what) -> "conflict, " + what;
            case Refusal.Rejected(var error) -> "-" + error;
            case Refusal.Arithmetic(var fault) -> "arithmetic, " + fault.name();
            default -> throw new IllegalArgumentException("no entry has the refusal " + refusal);
        };
    }

    static String of(@Nullable Versioned row) {
        return row == null
                ? "nothing"
                : "(" + of(row.value()) + " created " + row.created().number() + " modified "
                        + row.modified().number() + " version " + row.version() + " expires "
                        + row.expires() + ")";
    }

    /// Returns printable ASCII. The end of a large value is replaced by its length and its
    /// checksum.
    static String of(Bytes bytes) {
        var text = new StringBuilder();
        var array = bytes.array();
        for (int i = 0; i < Math.min(array.length, SHOWN_BYTES_MAX); i++) {
            switch (array[i]) {
                case '\r' -> text.append("\\r");
                case '\n' -> text.append("\\n");
                default -> text.append(array[i] >= ' ' && array[i] <= '~' && array[i] != '\\'
                        ? Character.toString(array[i])
                        : "\\x" + HexFormat.of().toHexDigits(array[i]));
            }
        }
        return array.length > SHOWN_BYTES_MAX ? text + summary(array) : text.toString();
    }

    /// Replaces the end of a long text by its length and its checksum.
    static String shortened(String text, int charsMax) {
        return text.length() > charsMax
                ? text.substring(0, charsMax) + summary(text.getBytes(ISO_8859_1))
                : text;
    }

    private static String summary(byte[] all) {
        var checksum = new CRC32C();
        checksum.update(all);
        return "... (" + all.length + " bytes, CRC " + Long.toHexString(checksum.getValue()) + ")";
    }
}
