package org.bellwether.fields;

import org.bellwether.api.ClusterId;
import org.bellwether.api.Member;
import org.bellwether.api.Outcome;
import org.bellwether.api.Refusal;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Result;
import org.bellwether.api.Token;
import org.bellwether.api.Txn;
import org.bellwether.api.Versioned;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes an [Outcome]. The leader returns it for a forwarded write, and the tables keep it
/// for a [Once].
public final class OutcomeFields {
    /// Minimum size of an outcome.
    public static final int BYTES_MIN = 2;

    private static final int APPLIED = 1;
    private static final int REFUSED = 2;
    private static final int NOT_LEADER = 3;
    private static final int OVERLOADED = 4;
    private static final int UNKNOWN = 5;
    private static final int ACCEPTED = 6;

    private static final int WRITTEN = 1;
    private static final int DELETED = 2;
    private static final int BATCH = 3;
    private static final int FOUND = 4;
    private static final int ABSENT = 5;
    private static final int JOINED = 6;
    private static final int DONE = 7;
    private static final int BEFORE = 8;
    private static final int TIMED = 9;
    private static final int AMOUNT = 10;
    private static final int TEXT = 11;
    private static final int PAGE = 12;
    private static final int STEPS = 13;
    private static final int REPLICATED = 14;
    private static final int OUTPUT = 15;
    private static final int DESCRIBED = 16;
    private static final int TYPED_PAGE = 17;
    private static final int RANGE = 18;
    private static final int BRANCH = 19;
    private static final int LEASED = 20;
    private static final int CHANGES = 21;
    private static final int PERFORMED = 22;
    private static final int FEEDS = 23;

    private static final int CONDITION_FAILED = 1;
    private static final int OVER_LIMIT = 2;
    private static final int MALFORMED = 3;
    private static final int STORAGE_FULL = 4;
    private static final int CONFLICT = 5;
    private static final int ARITHMETIC = 6;
    private static final int LOST = 7;
    private static final int FORGOTTEN = 8;
    private static final int FORBIDDEN = 9;
    private static final int REJECTED = 10;
    private static final int COMPACTED = 11;
    private static final int NOT_YET = 12;
    private static final int NO_LEASE = 13;
    private static final int NO_FEED = 14;

    private static final int NOT_AN_INTEGER = 1;
    private static final int OVERFLOW = 2;
    private static final int NOT_A_DECIMAL = 3;
    private static final int NOT_FINITE = 4;

    /// Flags of a member.
    private static final int VOTER = 1;
    private static final int HAS_RESP = 2;
    private static final int HAS_RESP_CLUSTER = 4;
    /// Minimum size of a member, with empty texts.
    private static final int MEMBER_BYTES_MIN = 16 + 4 + 1 + 8 + 8;

    private static final int FULL = 1;
    private static final int NOT_READY = 2;
    private static final int NO_LEADER = 3;

    private OutcomeFields() {}

    public static void write(FieldWriter out, Outcome outcome) {
        switch (outcome) {
            case Outcome.Applied(var result, var at) -> {
                out.u8(APPLIED).i64(at.number());
                write(out, result);
            }
            case Outcome.Accepted(var token) -> write(out.u8(ACCEPTED), token);
            case Outcome.Refused(var why) -> {
                out.u8(REFUSED);
                write(out, why);
            }
            case Outcome.NotLeader(var leader) -> {
                out.u8(NOT_LEADER).bool(leader != null);
                if (leader != null) write(out, leader);
            }
            case Outcome.Overloaded(var cause, var what) ->
                out.u8(OVERLOADED).u8(code(cause)).text(what);
            case Outcome.Unknown(var why) -> out.u8(UNKNOWN).text(why);
        }
    }

    public static Outcome read(FieldReader in) {
        return read(in, Inside.OUTCOME);
    }

    /// The context of a result. A batch never contains a batch, and only a sequence contains a
    /// transaction. Other input is refused, so that the depth of recursion is limited.
    private enum Inside {
        OUTCOME, REPLICATED, SEQUENCE, STEPS, BATCH
    }

    private static Outcome read(FieldReader in, Inside inside) {
        int type = in.u8();
        return switch (type) {
            case APPLIED -> {
                var at = in.revision();
                yield new Outcome.Applied(readResult(in, inside), at);
            }
            case ACCEPTED -> new Outcome.Accepted(readToken(in));
            case REFUSED -> new Outcome.Refused(readRefusal(in));
            case NOT_LEADER -> new Outcome.NotLeader(in.bool() ? readMember(in) : null);
            case OVERLOADED -> new Outcome.Overloaded(readBusy(in), in.text());
            case UNKNOWN -> new Outcome.Unknown(in.text());
            default -> throw new IllegalArgumentException("no outcome has code " + type);
        };
    }

    private static void write(FieldWriter out, Result result) {
        switch (result) {
            case Result.Written(boolean created) -> out.u8(WRITTEN).bool(created);
            case Result.Deleted(boolean existed) -> out.u8(DELETED).bool(existed);
            case Result.Batch(var results) -> {
                out.u8(BATCH).i32(results.size());
                for (var each : results) {
                    if (each instanceof Result.Batch)
                        throw new IllegalArgumentException("a batch holds no batches");
                    write(out, each);
                }
            }
            case Result.Found(var value) -> ItemFields.write(out.u8(FOUND), value);
            case Result.Described(var history, var type, var encoding, long bytes) -> {
                ItemFields.write(out.u8(DESCRIBED), history);
                out.text(type).text(encoding).i64(bytes);
            }
            case Result.Absent() -> out.u8(ABSENT);
            case Result.Joined(var node, var cluster, var bootstrap, var members) -> {
                out.u8(JOINED).node(node).uuid(cluster.uuid()).bytes(bootstrap)
                        .i32(members.size());
                for (var member : members)
                    write(out, member);
            }
            case Result.Replicated(var inner, boolean everywhere) -> {
                if (inner instanceof Result.Replicated)
                    throw new IllegalArgumentException("a result is replicated once");
                write(out.u8(REPLICATED).bool(everywhere), inner);
            }
            case Result.Done() -> out.u8(DONE);
            case Result.Before(var value) -> writeOptional(out.u8(BEFORE), value);
            case Result.Timed(boolean done) -> out.u8(TIMED).bool(done);
            case Result.Amount(long value) -> out.u8(AMOUNT).i64(value);
            case Result.Output(var bytes) -> out.u8(OUTPUT).bytes(bytes);
            case Result.Text(var digits) -> out.u8(TEXT).bytes(digits);
            case Result.Page(var keys) -> {
                out.u8(PAGE).i32(keys.size());
                for (var key : keys)
                    out.bytes(key);
            }
            case Result.TypedPage(var keys, var types) -> {
                out.u8(TYPED_PAGE).i32(keys.size());
                for (var key : keys)
                    out.bytes(key);
                out.i32(types.size());
                for (var type : types)
                    out.text(type);
            }
            case Result.Range range -> write(out.u8(RANGE), range);
            case Result.Branch(boolean succeeded, var results) -> {
                out.u8(BRANCH).bool(succeeded).i32(results.size());
                results.forEach(each -> write(out, each));
            }
            case Result.Leased lease -> {
                out.u8(LEASED).i64(lease.id()).i64(lease.ttlMillis()).i64(lease.leftMillis())
                        .i32(lease.keys().size());
                lease.keys().forEach(out::bytes);
            }
            case Result.Changes(var events, var through) -> {
                out.u8(CHANGES).i32(events.size());
                events.forEach(each -> ItemFields.write(out, each));
                ItemFields.write(out, through);
            }
            case Result.Feeds(var feeds) -> {
                out.u8(FEEDS).i32(feeds.size());
                feeds.forEach(each -> FeedFields.write(out, each));
            }
            case Result.Performed steps -> {
                out.u8(PERFORMED).i32(steps.outcomes().size());
                for (var outcome : steps.outcomes())
                    write(out, outcome);
                out.bool(steps.declinesNext()).bool(steps.hasChanged()).i64(steps.clockMillis());
            }
            case Result.Steps(var outcomes) -> {
                out.u8(STEPS).i32(outcomes.size());
                for (var outcome : outcomes) {
                    if (outcome instanceof Outcome.Applied applied
                            && applied.result() instanceof Result.Steps) {
                        throw new IllegalArgumentException("a transaction holds no transactions");
                    }
                    write(out, outcome);
                }
            }
        }
    }

    private static void write(FieldWriter out, Result.Range range) {
        out.i32(range.items().size());
        range.items().forEach(item -> ItemFields.write(out, item));
        out.i32(range.groups().size());
        range.groups().forEach(out::bytes);
        var rest = range.rest();
        out.i64(range.count()).bool(rest != null);
        if (rest != null) ItemFields.write(out, rest);
    }

    private static Result readRange(FieldReader in) {
        return new Result.Range(in.list(4, "items", () -> ItemFields.readItem(in)),
                in.list(4, "groups", in::bytes), in.i64(),
                in.bool() ? ItemFields.readRange(in) : null);
    }

    private static Result readBranch(FieldReader in, int depth) {
        if (depth > Txn.DEPTH_MAX) throw new IllegalArgumentException("too many levels");
        return new Result.Branch(in.bool(), in.list(1, "results", () -> switch (in.u8()) {
            case RANGE -> readRange(in);
            case BRANCH -> readBranch(in, depth + 1);
            default -> throw new IllegalArgumentException("no operation has such a result");
        }));
    }

    private static void writeOptional(FieldWriter out, @Nullable Versioned value) {
        out.bool(value != null);
        if (value != null) ItemFields.write(out, value);
    }

    private static @Nullable Versioned readOptional(FieldReader in) {
        return in.bool() ? ItemFields.readVersioned(in) : null;
    }

    private static Result readResult(FieldReader in, Inside inside) {
        int type = in.u8();
        return switch (type) {
            case WRITTEN -> Result.Written.of(in.bool());
            case DELETED -> Result.Deleted.of(in.bool());
            case BATCH -> {
                if (inside == Inside.BATCH)
                    throw new IllegalArgumentException("a batch within a batch");
                yield new Result.Batch(in.list(1, "results", () -> readResult(in, Inside.BATCH)));
            }
            case FOUND -> new Result.Found(ItemFields.readVersioned(in));
            case DESCRIBED ->
                new Result.Described(ItemFields.readVersioned(in), in.text(), in.text(), in.i64());
            case ABSENT -> Result.Absent.ABSENT;
            case JOINED -> new Result.Joined(in.node(), new ClusterId(in.uuid()), in.bytes(),
                    in.list(MEMBER_BYTES_MIN, "members", () -> readMember(in)));
            case DONE -> Result.Done.DONE;
            case REPLICATED -> {
                if (inside != Inside.OUTCOME)
                    throw new IllegalArgumentException("a replicated result within something else");
                boolean everywhere = in.bool();
                yield new Result.Replicated(readResult(in, Inside.REPLICATED), everywhere);
            }
            case BEFORE -> new Result.Before(readOptional(in));
            case TIMED -> new Result.Timed(in.bool());
            case AMOUNT -> new Result.Amount(in.i64());
            case OUTPUT -> new Result.Output(in.bytes());
            case TEXT -> new Result.Text(in.bytes());
            case PAGE -> new Result.Page(in.list(4, "keys", in::bytes));
            case TYPED_PAGE ->
                new Result.TypedPage(in.list(4, "keys", in::bytes), in.list(2, "types", in::text));
            case RANGE -> readRange(in);
            case BRANCH -> readBranch(in, 1);
            case LEASED ->
                new Result.Leased(in.i64(), in.i64(), in.i64(), in.list(4, "keys", in::bytes));
            case CHANGES -> new Result.Changes(in.list(4, "events", () -> ItemFields.readEvent(in)),
                    ItemFields.readPosition(in));
            case FEEDS -> new Result.Feeds(in.list(4, "feeds", () -> FeedFields.readFeed(in)));
            case PERFORMED -> {
                if (inside != Inside.OUTCOME && inside != Inside.REPLICATED)
                    throw new IllegalArgumentException("a sequence within something else");
                yield new Result.Performed(
                        in.list(BYTES_MIN, "steps", () -> read(in, Inside.SEQUENCE)), in.bool(),
                        in.bool(), in.i64());
            }
            case STEPS -> {
                if (inside == Inside.STEPS || inside == Inside.BATCH)
                    throw new IllegalArgumentException("a transaction within something else");
                yield new Result.Steps(in.list(BYTES_MIN, "steps", () -> read(in, Inside.STEPS)));
            }
            default -> throw new IllegalArgumentException("no result has code " + type);
        };
    }

    private static FieldWriter write(FieldWriter out, Member member) {
        var standalone = member.resp().standalone();
        var cluster = member.resp().cluster();
        int flags = (member.voter() ? VOTER : 0) | (standalone == null ? 0 : HAS_RESP)
                | (cluster == null ? 0 : HAS_RESP_CLUSTER);
        out.node(member.id()).text(member.name()).u8(flags).address(member.peer())
                .address(member.http());
        if (standalone != null) out.address(standalone);
        return cluster == null ? out : out.address(cluster);
    }

    private static Member readMember(FieldReader in) {
        var id = in.node();
        var name = in.text();
        int flags = in.u8();
        if (flags > (VOTER | HAS_RESP | HAS_RESP_CLUSTER))
            throw new IllegalArgumentException("no member has flags " + flags);
        return new Member(id, name, (flags & VOTER) != 0, in.address(), in.address(),
                new RespAddresses((flags & HAS_RESP) != 0 ? in.address() : null,
                        (flags & HAS_RESP_CLUSTER) != 0 ? in.address() : null));
    }

    private static void write(FieldWriter out, Refusal refusal) {
        switch (refusal) {
            case Refusal.ConditionFailed(@Nullable Versioned current, var at) -> {
                out.u8(CONDITION_FAILED).i64(at.number());
                writeOptional(out, current);
            }
            case Refusal.OverLimit(var what, long actual, long limit, var unit) ->
                out.u8(OVER_LIMIT).text(what).i64(actual).i64(limit).text(unit);
            case Refusal.Malformed(var what) -> out.u8(MALFORMED).text(what);
            case Refusal.StorageFull(var what) -> out.u8(STORAGE_FULL).text(what);
            case Refusal.Conflict(var what) -> out.u8(CONFLICT).text(what);
            case Refusal.Lost(var token) -> write(out.u8(LOST), token);
            case Refusal.Forgotten(var token, long base) ->
                write(out.u8(FORGOTTEN), token).i64(base);
            case Refusal.Arithmetic(var fault) -> out.u8(ARITHMETIC).u8(code(fault));
            case Refusal.Rejected(var error) -> out.u8(REJECTED).text(error);
            case Refusal.Compacted(var oldest) -> out.u8(COMPACTED).i64(oldest.number());
            case Refusal.NotYet(var newest) -> out.u8(NOT_YET).i64(newest.number());
            case Refusal.NoLease(long id) -> out.u8(NO_LEASE).i64(id);
            case Refusal.NoFeed(var name) -> out.u8(NO_FEED).text(name);
            case Refusal.Forbidden(var what) -> out.u8(FORBIDDEN).text(what);
        }
    }

    private static Refusal readRefusal(FieldReader in) {
        int type = in.u8();
        return switch (type) {
            case CONDITION_FAILED -> {
                var at = in.revision();
                yield new Refusal.ConditionFailed(readOptional(in), at);
            }
            case OVER_LIMIT -> new Refusal.OverLimit(in.text(), in.i64(), in.i64(), in.text());
            case MALFORMED -> new Refusal.Malformed(in.text());
            case STORAGE_FULL -> new Refusal.StorageFull(in.text());
            case CONFLICT -> new Refusal.Conflict(in.text());
            case LOST -> new Refusal.Lost(readToken(in));
            case FORGOTTEN -> new Refusal.Forgotten(readToken(in), in.natural());
            case ARITHMETIC -> new Refusal.Arithmetic(readFault(in));
            case REJECTED -> new Refusal.Rejected(in.text());
            case COMPACTED -> new Refusal.Compacted(in.revision());
            case NOT_YET -> new Refusal.NotYet(in.revision());
            case NO_LEASE -> new Refusal.NoLease(in.i64());
            case NO_FEED -> new Refusal.NoFeed(in.text());
            case FORBIDDEN -> new Refusal.Forbidden(in.text());
            case 0 -> throw new IllegalArgumentException("no refusal has code 0");
            // A released client meets the refusals of later releases. Each of them must consist of
            // one field of bytes, which begins with a text that says why.
            default -> new Refusal.Conflict(in.part().text());
        };
    }

    private static FieldWriter write(FieldWriter out, Token token) {
        return out.i64(token.term()).i64(token.index());
    }

    private static Token readToken(FieldReader in) {
        long term = in.natural();
        long index = in.natural();
        if (term == 0 || index == 0) throw new IllegalArgumentException("a token of zero");
        return new Token(term, index);
    }

    private static int code(Refusal.Fault fault) {
        return switch (fault) {
            case NOT_AN_INTEGER -> NOT_AN_INTEGER;
            case OVERFLOW -> OVERFLOW;
            case NOT_A_DECIMAL -> NOT_A_DECIMAL;
            case NOT_FINITE -> NOT_FINITE;
        };
    }

    private static Refusal.Fault readFault(FieldReader in) {
        int code = in.u8();
        for (var fault : Refusal.Fault.values()) {
            if (code(fault) == code) return fault;
        }
        throw new IllegalArgumentException("no fault has code " + code);
    }

    private static int code(Outcome.Busy cause) {
        return switch (cause) {
            case FULL -> FULL;
            case NOT_READY -> NOT_READY;
            case NO_LEADER -> NO_LEADER;
        };
    }

    private static Outcome.Busy readBusy(FieldReader in) {
        int code = in.u8();
        return switch (code) {
            case FULL -> Outcome.Busy.FULL;
            case NOT_READY -> Outcome.Busy.NOT_READY;
            case NO_LEADER -> Outcome.Busy.NO_LEADER;
            default -> throw new IllegalArgumentException("no cause has code " + code);
        };
    }
}
