package org.bellwether.testing;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.ClusterId;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.Expiry;
import org.bellwether.api.Feed;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.FeedRead;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.Item;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Member;
import org.bellwether.api.NodeId;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.Token;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.api.TxnRead;
import org.bellwether.api.Versioned;
import org.bellwether.api.Watch;
import org.bellwether.api.WatchEvent;
import org.bellwether.fields.CommandCodec;
import org.bellwether.fields.NodeState;
import org.bellwether.fields.ReadCodec;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.jspecify.annotations.Nullable;

/// One of each thing that travels between the Java client and a node. Their bytes are recorded, so
/// a sample never changes; add new ones.
public final class RemoteSamples {
    public static final Bytes KEY = Bytes.utf8("app:k");
    public static final KeyRange RANGE = KeyRange.withPrefix(Bytes.utf8("app:"));
    public static final long LEASE = 7;
    public static final String FEED = "feed";

    private static final Bytes OTHER = Bytes.utf8("app:o");
    private static final Bytes VALUE = Bytes.utf8("12");
    private static final Revision AT = new Revision(3);
    private static final HistoryPosition POSITION = new HistoryPosition(AT, 1);
    private static final Token TOKEN = new Token(1, 2);
    private static final Traits TRAITS = new Traits(LEASE, "text/plain", "gzip");
    private static final Versioned ROW = new Versioned(VALUE, new Revision(2), AT, 4, 5);

    private RemoteSamples() {}

    public static List<Command> commands() {
        var put = new Command.Put(KEY, VALUE);
        var all = new ArrayList<Command>(List.of(new LeaseEdit.Grant(LEASE, 600_000, ""),
                new FeedEdit.Create(FEED, List.of(RANGE.from()), 1 << 20),
                new KeepHistory(RANGE, true), put, new Command.Delete(OTHER),
                new Command.Delete(OTHER, Condition.EXISTS, true),
                new Command.Batch(List.of(put, new Command.Delete(OTHER))),
                new Command.Copy(KEY, OTHER, true), new Command.Rename(OTHER, KEY, false),
                new Command.InDatabase(2, put), new Once(Bytes.utf8("id"), put),
                new Command.Transaction(
                        List.of(new Watch(Bytes.utf8("app:w"), Revision.NONE),
                                new Watch(Bytes.utf8("app:x"), Revision.NONE, AT)),
                        List.of(put, new Read.Get(KEY))),
                Txn.of(new Txn.Put(KEY, VALUE, Expiry.NEVER, TRAITS, true),
                        new Txn.Update(new Txn.Put(KEY, VALUE), true, false),
                        new Txn.Increment(KEY, 2), new Txn.Delete(KeyRange.of(OTHER), true, 9),
                        new Txn.Nested(Txn.of(new Txn.Get(new RangeRead(RANGE))))),
                new LeaseEdit.Renew(LEASE, ""), new LeaseEdit.Describe(LEASE, ""),
                new LeaseEdit.Enumerate(""), new LeaseEdit.Revoke(LEASE + 1, ""),
                new FeedEdit.Acknowledge(FEED, POSITION), new FeedEdit.Delete("old")));
        for (var condition : List.of(Condition.ABSENT, Condition.VACANT, new Condition.At(AT),
                new Condition.ValueIs(VALUE), new Condition.ValueIsNot(VALUE)))
            all.add(new Command.Put(KEY, VALUE, condition));
        for (var expiry : List.of(Expiry.KEEP, new Expiry.At(1L << 43), new Expiry.In(600_000)))
            all.add(new Command.Put(KEY, VALUE, Condition.ALWAYS, expiry, true));
        for (var how : List.of(new Amendment.Add(2), new Amendment.AddDecimal(VALUE),
                new Amendment.Append(VALUE), new Amendment.Overwrite(1, VALUE)))
            all.add(new Command.Edit(KEY, how));
        for (var when : Command.Expire.When.values())
            all.add(new Command.Expire(OTHER, new Expiry.In(600_000 + when.name().length()), when));
        return all;
    }

    public static List<Read> reads() {
        var scan = new Read.Scan(RANGE.from(), KEY, 10);
        var all = new ArrayList<Read>(List.of(new Read.Get(KEY),
                new Read.GetMany(List.of(KEY, OTHER)), new Read.Count(List.of(KEY)),
                new Read.Size(), new Read.Describe(KEY), new Read.Inspect(KEY),
                new Read.Measure(KEY), new Read.Fetch(KEY, true),
                new Read.Unchanged(new Watch(KEY, AT)), new Read.InDatabase(2, new Read.Get(KEY)),
                scan, new Read.ScanDatabase(2, new Read.Scan(null, 10)),
                new RangeRead(RANGE, AT, 5, RangeRead.Shows.KEYS, true, null),
                new RangeRead(KeyRange.ALL, null, 5, RangeRead.Shows.COUNT, false, null),
                new RangeRead(RANGE, null, 5, RangeRead.Shows.VALUES, false,
                        new RangeRead.Grouping(1, Bytes.utf8(":"))),
                new ChangesRead(RANGE, null), new ChangesRead(RANGE, POSITION),
                new FeedRead.Describe(null), new FeedRead.Describe(FEED),
                new FeedRead.Next(FEED, POSITION)));
        for (var target : Txn.Target.values())
            all.add(comparing(target, Txn.Relation.EQUAL, target.name()));
        for (var relation : Txn.Relation.values())
            all.add(comparing(Txn.Target.VALUE, relation, relation.name()));
        return all;
    }

    /// @param name ties the code of a constant to its name in the recorded bytes
    private static Read comparing(Txn.Target target, Txn.Relation relation, String name) {
        return new TxnRead(new Txn(
                List.of(new Txn.Compare(KeyRange.of(KEY), target, relation, 1, Bytes.utf8(name))),
                List.of(), List.of(new Txn.Get(new RangeRead(RANGE)))));
    }

    public static List<Consistency> consistencies() {
        return List.of(Consistency.LINEARIZABLE, Consistency.LEASE, Consistency.LOCAL,
                new Consistency.AtLeast(AT), new Consistency.Including(TOKEN),
                new Consistency.LinearizableAfter(new Consistency.AtLeast(AT)));
    }

    public static List<Result> results() {
        var item = new Item(KEY, ROW, TRAITS, Item.STRING, 2);
        var range = new Result.Range(List.of(item, new Item(OTHER, ROW, Traits.NONE, "hash", 0)),
                List.of(RANGE.from()), 3, RANGE);
        var written = Result.Written.of(true);
        return List.of(written, Result.Deleted.of(true), new Result.Replicated(written, false),
                Result.Done.DONE, new Result.Batch(List.of(written, Result.Absent.ABSENT)),
                new Result.Found(ROW), new Result.Described(ROW, "hash", "listpack", 9),
                Result.Absent.ABSENT, new Result.Before(ROW), new Result.Before(null),
                new Result.Timed(true), new Result.Amount(-2), new Result.Text(VALUE),
                new Result.Page(List.of(KEY)), new Result.TypedPage(List.of(KEY), List.of("set")),
                new Result.Steps(List.of(new Outcome.Applied(written, AT),
                        new Outcome.Refused(new Refusal.Malformed("why")))),
                range,
                new Result.Branch(true, List.of(range, new Result.Branch(false, List.of()))),
                new Result.Leased(LEASE, 2, 1, List.of(KEY)),
                new Result.Feeds(List.of(new Feed(FEED, List.of(KEY), 4, POSITION, true, 5, 6,
                        Duration.ofMillis(7)))),
                new Result.Changes(List.of(new WatchEvent(POSITION, "set", KEY, null, item),
                        new WatchEvent(POSITION, "expired", KEY, item, null)), POSITION));
    }

    public static List<Refusal> refusals() {
        var all = new ArrayList<Refusal>(List.of(new Refusal.ConditionFailed(ROW, AT),
                new Refusal.ConditionFailed(null, AT), new Refusal.OverLimit("key", 2, 1, "bytes"),
                new Refusal.Malformed("why"), Refusal.WRONG_TYPE, new Refusal.Conflict("why"),
                new Refusal.Lost(TOKEN), new Refusal.Forgotten(TOKEN, 3), new Refusal.Compacted(AT),
                new Refusal.NotYet(AT), new Refusal.NoLease(LEASE), new Refusal.NoFeed(FEED),
                new Refusal.Forbidden("why"), new Refusal.StorageFull("why"),
                new Refusal.Rejected("ERR why")));
        for (var fault : Refusal.Fault.values())
            all.add(new Refusal.Arithmetic(fault));
        return all;
    }

    /// Returns the outcomes of all kinds, with each result and each refusal.
    public static List<Outcome> outcomes() {
        var leader = new Member(new NodeId(new UUID(1, 2)), "n1", true, new Address("a", 1),
                new Address("b", 2));
        var all = new ArrayList<Outcome>(List.of(new Outcome.Accepted(TOKEN),
                new Outcome.NotLeader(leader), new Outcome.NotLeader(null),
                new Outcome.Unknown("why"), NumberedWrite.NOT_RUN, NumberedWrite.FORGOTTEN,
                RemoteReply.LEFT_OUT));
        for (var cause : Outcome.Busy.values())
            all.add(new Outcome.Overloaded(cause, cause.name()));
        results().forEach(result -> all.add(new Outcome.Applied(result, AT)));
        refusals().forEach(refusal -> all.add(new Outcome.Refused(refusal)));
        return all;
    }

    public static NodeState state() {
        return new NodeState(new ClusterId(new UUID(1, 2)), true, 2, AT, 4, 5, "west", false,
                List.of(new Address("a", 7401)));
    }

    public static RemoteCall call(Read read, Consistency consistency, int timeoutMillis) {
        return new RemoteCall.OfRead(ByteBuffer.wrap(ReadCodec.encode(read)), timeoutMillis,
                consistency);
    }

    public static RemoteCall call(Command command, Ack ack,
            RemoteCall.@Nullable Numbering numbering) {
        return new RemoteCall.OfWrite(ByteBuffer.wrap(CommandCodec.encode(command)), 60_000, ack,
                numbering);
    }

    /// Returns the records of a sealed type that have no instance among the samples.
    public static Set<Class<?>> missing(Class<?> type, Collection<?> samples) {
        var missing = new HashSet<Class<?>>();
        if (type.isSealed()) {
            for (var each : type.getPermittedSubclasses())
                missing.addAll(missing(each, samples));
        } else if (samples.stream().noneMatch(type::isInstance)) {
            missing.add(type);
        }
        return missing;
    }
}
