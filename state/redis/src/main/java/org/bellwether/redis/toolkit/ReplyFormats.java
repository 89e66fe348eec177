package org.bellwether.redis.toolkit;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Result;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// The reply formats that several commands share.
public enum ReplyFormats implements ReplyFormat {
    OK {
        @Override
        public void applied(Result result, ReplyWriter out) {
            out.ok();
        }
    },
    /// 1 if the command has changed something, else 0.
    DONE {
        @Override
        public void applied(Result result, ReplyWriter out) {
            boolean done = switch (result) {
                case Result.Deleted(boolean existed) -> existed;
                case Result.Timed(boolean was) -> was;
                default -> true;
            };
            out.integer(done ? 1 : 0);
        }

        @Override
        public void conditionFailed(@Nullable Versioned current, ReplyWriter out) {
            out.integer(0);
        }
    },
    /// The value of the key, also if the condition was not met.
    VALUE {
        @Override
        public void applied(Result result, ReplyWriter out) {
            write(value(result), out);
        }

        @Override
        public void conditionFailed(@Nullable Versioned current, ReplyWriter out) {
            write(current, out);
        }
    },
    /// The values of several keys.
    VALUES {
        @Override
        public void applied(Result result, ReplyWriter out) {
            var values = ((Result.Batch) result).results();
            out.array(values.size());
            for (var value : values)
                write(value(value), out);
        }
    },
    NUMBER {
        @Override
        public void applied(Result result, ReplyWriter out) {
            out.integer(((Result.Amount) result).value());
        }
    };

    /// The value in a result: the current one of a read, or the old one of a write.
    public static @Nullable Versioned value(Result result) {
        return switch (result) {
            case Result.Found(var found) -> found;
            case Result.Before(var before) -> before;
            case Result.Described described -> described.history();
            default -> null;
        };
    }

    /// Replaces the value by an empty one and keeps its revisions.
    public static Versioned withoutValue(Versioned found) {
        return new Versioned(Bytes.EMPTY, found.created(), found.modified(), found.version(),
                found.expires());
    }

    static void write(@Nullable Versioned value, ReplyWriter out) {
        if (value == null) {
            out.nullBulkString();
        } else {
            out.bulkString(value.value());
        }
    }

    public static void writeKeys(List<Bytes> keys, ReplyWriter out) {
        out.array(keys.size());
        for (var key : keys)
            out.bulkString(key);
    }

    /// The bytes of the value in a result; empty if there is none.
    public static Bytes bytes(Result result) {
        var value = value(result);
        return value == null ? Bytes.EMPTY : value.value();
    }
}
