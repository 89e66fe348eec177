package org.bellwether.http;

import static org.bellwether.http.LoginHttpTest.user;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Adopt;
import org.bellwether.api.Amendment;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Condition;
import org.bellwether.api.Consistency;
import org.bellwether.api.ExpectWatch;
import org.bellwether.api.Expiry;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.FeedRead;
import org.bellwether.api.KeyRange;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.Limits;
import org.bellwether.api.NodeId;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Once;
import org.bellwether.api.Outcome;
import org.bellwether.api.Placement;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.Refusal;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.Sequence;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.StoreRequest;
import org.bellwether.api.Traits;
import org.bellwether.api.Txn;
import org.bellwether.api.Upload;
import org.bellwether.fields.FieldWriter;
import org.bellwether.fields.NamedCall;
import org.bellwether.fields.RemoteCall;
import org.bellwether.fields.RemoteReply;
import org.bellwether.fields.RemoteRequest;
import org.bellwether.frontend.security.DatabaseSet;
import org.bellwether.frontend.security.Permission;
import org.bellwether.frontend.security.Rule;
import org.bellwether.frontend.security.SecuritySettings;
import org.bellwether.frontend.tls.Certificates;
import org.bellwether.testing.Await;
import org.bellwether.testing.RemoteSamples;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The calls that `/v1/client` offers, to which users, and within which limits.
class RemoteRouteTest {
    private static final Bytes KEY = RemoteSamples.KEY;
    private static final Bytes SECRET = Bytes.utf8("secret");
    private static final Command.Put PUT = new Command.Put(KEY, SECRET);
    private static final int MIB = 1024 * 1024;
    private static final Rule READ = new Rule(Permission.READ, Bytes.utf8("app:"));
    private static final Rule WRITE = new Rule(Permission.WRITE, Bytes.utf8("app:"));
    private static final SecuritySettings USERS = new SecuritySettings(true,
            List.of(Certificates.createAuthority(0)), List.of(),
            List.of(user("admin", Rule.ADMIN), user("ann", READ, WRITE), user("bob", READ, WRITE),
                    user("reader", READ), user("writer", WRITE),
                    user("neighbour", new Rule(Permission.READ, Bytes.utf8("other:")),
                            new Rule(Permission.WRITE, Bytes.utf8("other:"))),
                    user("third", READ, WRITE).withDatabases(DatabaseSet.parse(List.of("3")))),
            List.of());

    @TempDir
    Path directory;
    private TestServer server;
    private final List<RemoteCaller> callers = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        server = new TestServer(directory);
    }

    @AfterEach
    void stop() throws Exception {
        for (var caller : callers)
            caller.close();
        server.close();
    }

    /// @param user empty to leave the cluster open
    private RemoteCaller as(String user) throws Exception {
        if (callers.isEmpty() && !user.isEmpty()) server.secure(USERS);
        callers.add(new RemoteCaller(server, user));
        return callers.getLast();
    }

    private static <R extends Refusal> R refusal(Class<R> kind, Outcome outcome, Object call) {
        return assertInstanceOf(kind,
                assertInstanceOf(Outcome.Refused.class, outcome, call::toString).why(),
                call::toString);
    }

    private static void assertForbidden(RemoteCaller caller, Command command) throws Exception {
        refusal(Refusal.Forbidden.class, caller.write(command), command);
    }

    private static Result resultOf(Outcome outcome) {
        return outcome.orThrow().result();
    }

    // The fixed list.

    private static List<Command> notOffered() {
        var id = new UUID(0, 1);
        var node = new NodeId(id);
        var address = new Address("memory", 2);
        var note = new NoteEdit("name", "", "text");
        var clear = new Command.Clear();
        var elsewhere = new Command.InDatabase(1, clear);
        var steps = new Command.Transaction(List.of(), List.of(PUT, elsewhere));
        return List.of(clear, elsewhere, steps, new Once(KEY, clear), new Once(KEY, steps),
                new Command.Program(KEY), new Command.Join(id, "n2", address, address),
                new Command.Remove(node), new Command.Move(node, address, address),
                new Command.Place(node, Placement.NONE), new Command.SetVoters(1),
                new Command.SetLeaseReads(true), new Command.Transfer(null), new Command.Upgrade(),
                new Command.StopProgram(),
                new Command.SetSecurity(SecurityRecord.NONE.next(USERS.encode())),
                new Upload.Piece(id, 0, KEY),
                new Upload.Finish(id, 1, 0, new Command.Put(KEY, Bytes.EMPTY)),
                new ScriptEdit(0, ScriptEdit.Kind.APPEND, KEY), new SettingsEdit(Map.of()), note,
                new Adopt(note, Revision.NONE, List.of(), List.of(), List.of()),
                new Sequence(List.of(PUT), 0), new ExpectWatch(KeyRange.ALL),
                new LeaseEdit.End(1, 1), new NumberedWrite(KEY, 1, 1, PUT),
                new NumberedWrite(KEY, 1, 1, null));
    }

    @Test
    void eachKindOfRequestIsEitherOfferedOrRefused() {
        var samples = Stream.of(RemoteSamples.commands(), RemoteSamples.reads(), notOffered())
                .flatMap(List::stream).toList();
        assertEquals(Set.of(Command.DefinedCall.class, Read.DefinedQuery.class, Read.Program.class),
                RemoteSamples.missing(StoreRequest.class, samples),
                "add the new kind to RemoteSamples, or to notOffered()");
    }

    @Test
    void theOfferedCallsReachTheStore() throws Exception {
        var caller = as("");
        var outcomes = new ArrayList<Outcome>();
        for (var command : RemoteSamples.commands())
            outcomes.add(caller.write(command));
        for (var read : RemoteSamples.reads())
            outcomes.add(caller.read(read));
        for (var outcome : outcomes) {
            if (outcome instanceof Outcome.Refused(var why))
                assertFalse(why instanceof Refusal.Malformed, why::toString);
            else
                outcome.orThrow();
        }
    }

    @Test
    void otherCallsAreRefusedAlsoWithinOfferedOnes() throws Exception {
        var caller = as("");
        for (var command : notOffered()) {
            var why = refusal(Refusal.Malformed.class, caller.write(command), command).what();
            assertTrue(why.contains("only an embedded node performs"), why);
        }
        refusal(Refusal.Malformed.class, caller.read(new Read.Program(KEY)), "a script");

        var get = new NamedCall("GET", false, List.of(KEY), null);
        var calls = new ArrayList<RemoteCall>();
        // A call and a query: alone, in a database, and as the step of a transaction.
        for (var head : List.of("0d", "0e010d", "0b00000000000000010d", "0b000000000000000125"))
            calls.add(new RemoteCall.OfWrite(after(head, get), 1, Ack.QUORUM, null));
        for (var head : List.of("25", "270125"))
            calls.add(new RemoteCall.OfRead(after(head, get), 1, Consistency.LOCAL));
        for (var outcome : caller.perform(calls)) {
            var why = refusal(Refusal.Malformed.class, outcome, get).what();
            assertTrue(why.contains("the Redis port"), why);
        }
        assertEquals(0, server.revision());
    }

    private static ByteBuffer after(String hex, NamedCall call) {
        return ByteBuffer
                .wrap(call.write(new FieldWriter(0).raw(HexFormat.of().parseHex(hex))).toBytes());
    }

    // Users.

    @Test
    void aUserOfOtherKeysLearnsAndChangesNothing() throws Exception {
        var admin = as("admin");
        for (var command : RemoteSamples.commands())
            admin.write(command);
        long revision = server.revision();
        var neighbour = as("neighbour");
        for (var command : RemoteSamples.commands()) {
            if (!(command instanceof LeaseEdit)) assertForbidden(neighbour, command);
        }
        for (var read : RemoteSamples.reads()) {
            if (read.equals(new FeedRead.Describe(null)))
                assertEquals(new Result.Feeds(List.of()), resultOf(neighbour.read(read)));
            else
                refusal(Refusal.Forbidden.class, neighbour.read(read), read);
        }
        assertEquals(revision, server.revision());
    }

    @Test
    void aUserThatMayOnlyWriteGetsNoValue() throws Exception {
        var writer = as("writer");
        writer.write(PUT).orThrow();
        var ifAbsent = new Command.Put(KEY, KEY, Condition.ABSENT);
        for (var command : List.of(ifAbsent, new Command.Batch(List.of(PUT, ifAbsent)),
                new Command.InDatabase(1, ifAbsent), new Once(KEY, ifAbsent),
                new Command.Transaction(List.of(), List.of(ifAbsent)),
                new Command.Transaction(List.of(), List.of(new Read.Get(KEY))),
                new Command.Delete(KEY, Condition.ALWAYS, true),
                new Command.Edit(KEY, new Amendment.Append(KEY), Condition.ABSENT),
                new Command.Expire(KEY, Expiry.NEVER, Command.Expire.When.ALWAYS, true),
                Txn.of(new Txn.Delete(RemoteSamples.RANGE, true))))
            assertForbidden(writer, command);
    }

    @Test
    void aReaderMayRunATransactionOfReadsButTakesNoSlot() throws Exception {
        var reader = as("reader");
        reader.write(new Command.Transaction(List.of(), List.of(new Read.Get(KEY)))).orThrow();
        assertForbidden(reader, PUT);
        refusal(Refusal.Forbidden.class, reader.settle(9), "settling");
    }

    @Test
    void aUserOfAnotherDatabaseWritesAndSettlesOnlyThere() throws Exception {
        var third = as("third");
        var written = third.write(new Command.InDatabase(3, PUT)).orThrow();
        assertEquals(written, third.settle(1));
        assertForbidden(third, PUT);
        refusal(Refusal.Forbidden.class, third.read(new Read.Get(KEY)), "a read");
        // This number has the bit of database 3 in a set.
        refusal(Refusal.Malformed.class, third.write(new Command.InDatabase(35, PUT)), 35);
    }

    @Test
    void slotsAndIdempotencyKeysBelongToTheirUser() throws Exception {
        var ann = as("ann");
        var bob = as("bob");
        var add = new Once(KEY, new Command.Edit(KEY, new Amendment.Add(1)));
        var first = ann.write(add);
        assertEquals(NumberedWrite.NOT_RUN, bob.settle(1));
        assertEquals(NumberedWrite.NOT_RUN, bob.write(add));
        assertEquals(new Result.Amount(2), resultOf(bob.write(add)));
        assertEquals(first, ann.settle(1));
        assertEquals(new Result.Amount(1), resultOf(ann.write(add)));
    }

    @Test
    void aLeaseBelongsToTheLoginWhateverTheCallClaims() throws Exception {
        var ann = as("ann");
        var bob = as("bob");
        ann.write(new LeaseEdit.Grant(7, 600_000, "bob")).orThrow();
        for (var user : List.of("ann", "bob", LeaseEdit.ANY_USER)) {
            for (var edit : List.of(new LeaseEdit.Renew(7, user), new LeaseEdit.Describe(7, user),
                    new LeaseEdit.Revoke(7, user)))
                refusal(Refusal.NoLease.class, bob.write(edit), edit);
            assertEquals(new Result.Batch(List.of()),
                    resultOf(bob.write(new LeaseEdit.Enumerate(user))));
        }

        as("admin").write(Txn.of(new Txn.Put(SECRET, KEY, Traits.ofLease(7)),
                new Txn.Put(KEY, KEY, Traits.ofLease(7)))).orThrow();
        assertEquals(List.of(KEY), assertInstanceOf(Result.Leased.class,
                resultOf(ann.write(new LeaseEdit.Describe(7, "")))).keys());
        assertForbidden(ann, new LeaseEdit.Revoke(7, ""));
        assertForbidden(bob, Txn.of(new Txn.Put(KEY, KEY, Traits.ofLease(7))));
    }

    @Test
    void theAuditLogHasChangesOfFeedsAlsoRefusedOnes() throws Exception {
        as("admin").write(new FeedEdit.Create("made", List.of(KEY))).orThrow();
        assertForbidden(as("reader"), new FeedEdit.Delete("made"));
        Await.until("both records", () -> {
            var log = server.get("/v1/audit", "Authorization",
                    LoginHttpTest.basic("admin", "admin-password")).body();
            return log.contains("create made") && log.contains("delete made");
        });
    }

    // Limits.

    @Test
    void aBadRequestRunsNoCall() throws Exception {
        var caller = as("");
        var put = RemoteSamples.call(PUT, Ack.QUORUM, null);
        var large = caller.callOf(new Command.Put(KEY, Bytes.wrap(new byte[MIB])));
        var valid = caller.encode(List.of(put));
        for (var body : List.of(caller.encode(List.of()), caller.encode(List.of(put, large)),
                caller.encode(Collections.nCopies(RemoteRequest.CALLS_MAX + 1, put)),
                Arrays.copyOf(valid, valid.length - 1), Arrays.copyOf(valid, valid.length + 1)))
            caller.post(body).read().assertProblem(400, "no request of the Java client");
        valid[1]++;
        caller.post(valid).read().assertProblem(409, "other_cluster");
        assertEquals(0, server.revision());
    }

    @Test
    void aBadCallDoesNotStopTheOthers() throws Exception {
        var caller = as("");
        var outcomes = caller.perform(List.of(caller.callOf(sizes(65_537)), caller.callOf(PUT),
                RemoteSamples.call(new RangeRead(KeyRange.ALL), Consistency.LOCAL, 1)));
        assertTrue(refusal(Refusal.Malformed.class, outcomes.get(0), "steps").what()
                .contains("more than 65536"));
        outcomes.get(1).orThrow();
        assertTrue(refusal(Refusal.Malformed.class, outcomes.get(2), "a range").what()
                .contains("a request of its own"));
    }

    private static Command sizes(int count) {
        return new Command.Transaction(List.of(), Collections.nCopies(count, new Read.Size()));
    }

    @Test
    void callsWhoseObjectsDoNotFitIntoMemoryDoNotRun() throws Exception {
        var caller = as("");
        var calls = new ArrayList<>(Collections.nCopies(15, caller.callOf(sizes(65_536))));
        calls.add(caller.callOf(PUT));
        for (var outcome : caller.perform(calls))
            assertInstanceOf(Outcome.Overloaded.class, outcome);
        assertEquals(0, server.revision());
    }

    @Test
    void outcomesThatWaitForAnotherCallCountAsMemoryOfTheClient() throws Exception {
        var caller = as("");
        var at = caller.write(new Command.Put(KEY, Bytes.wrap(new byte[MIB]))).orThrow().at();
        var get = RemoteSamples.call(new Read.Get(KEY), Consistency.LOCAL, 60_000);
        caller.post(caller.encode(List.of(get, get,
                RemoteSamples.call(new Read.Size(), new Consistency.AtLeast(at.next()), 60_000))));
        Await.until("both values are counted", () -> server.heldBytes() >= 2 * MIB);
        server.put("/v1/kv/next", "");
        caller.receive().outcomes().forEach(Outcome::orThrow);
        Await.until("the memory is released", () -> server.heldBytes() < MIB);
    }

    @Test
    void outcomesBeyondAFullReplyAreLeftOut() throws Exception {
        var caller = as("");
        caller.write(new Command.Put(KEY, Bytes.wrap(new byte[MIB]))).orThrow();
        var get = RemoteSamples.call(new Read.Get(KEY), Consistency.LOCAL, 60_000);
        var conflict = RemoteSamples.call(new Command.Put(KEY, KEY, Condition.ABSENT), Ack.QUORUM,
                null);
        for (var call : List.of(get, conflict)) {
            var outcomes = caller.perform(Collections.nCopies(5, call));
            assertEquals(2 * MIB, outcomes.stream().mapToLong(Outcome::valueBytes).sum());
            assertEquals(3, Collections.frequency(outcomes, RemoteReply.LEFT_OUT));
        }
    }

    @Test
    void theLongestValueTravelsInARequestOfItsOwn() throws Exception {
        var caller = as("");
        var value = Bytes.wrap(new byte[Limits.STRING_BYTES_MAX]);
        caller.write(new Command.Put(KEY, value)).orThrow();
        var shared = caller.perform(List.of(
                RemoteSamples.call(new Read.Get(KEY), Consistency.LOCAL, 60_000),
                RemoteSamples.call(new Read.Get(SECRET), Consistency.LOCAL, 60_000)));
        assertEquals(RemoteReply.LEFT_OUT, shared.getFirst());
        assertEquals(Result.Absent.ABSENT, resultOf(shared.getLast()));
        // A reservation that is kept would hold up the next one.
        for (int i = 0; i < 2; i++)
            assertEquals(value.length(), as("").read(new Read.Get(KEY)).orThrow().valueBytes());
    }
}
