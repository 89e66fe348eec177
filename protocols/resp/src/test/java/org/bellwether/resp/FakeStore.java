package org.bellwether.resp;

import io.netty.channel.IoEventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.bellwether.api.Ack;
import org.bellwether.api.Address;
import org.bellwether.api.Backup;
import org.bellwether.api.Bytes;
import org.bellwether.api.ChangeFeed;
import org.bellwether.api.ChangesRead;
import org.bellwether.api.ClusterEvent;
import org.bellwether.api.ClusterId;
import org.bellwether.api.ClusterView;
import org.bellwether.api.Command;
import org.bellwether.api.Comparison;
import org.bellwether.api.Consistency;
import org.bellwether.api.KeepHistory;
import org.bellwether.api.KeyValueStore;
import org.bellwether.api.Limits;
import org.bellwether.api.Listing;
import org.bellwether.api.Member;
import org.bellwether.api.Messages;
import org.bellwether.api.NodeId;
import org.bellwether.api.NodeView;
import org.bellwether.api.NoteEdit;
import org.bellwether.api.Outcome;
import org.bellwether.api.ProgramRunner;
import org.bellwether.api.RangeRead;
import org.bellwether.api.Read;
import org.bellwether.api.ReadCaller;
import org.bellwether.api.Refusal;
import org.bellwether.api.RespAddresses;
import org.bellwether.api.Result;
import org.bellwether.api.Revision;
import org.bellwether.api.ScriptEdit;
import org.bellwether.api.ScriptRecord;
import org.bellwether.api.SecurityRecord;
import org.bellwether.api.SettingsEdit;
import org.bellwether.api.Wait;
import org.bellwether.api.WaitingCall;
import org.bellwether.legacy.EntryRehearsal;
import org.bellwether.legacy.LegacyRules;
import org.bellwether.machine.CommandCodec;
import org.bellwether.machine.DirectHost;
import org.bellwether.machine.Machine;
import org.bellwether.machine.MachineReads;
import org.bellwether.machine.Payload;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.node.waits.Waits;
import org.bellwether.redis.RedisCommands;
import org.bellwether.request.RulesVersion;
import org.bellwether.storage.MemoryStorage;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// A store whose replies a test can delay and choose. By default, it returns the results of the state machine at once, as
/// the leader of three nodes. Used only on the event loop.
final class FakeStore implements KeyValueStore, Messages, ChangeFeed {
    private final List<Messages.Listener> listeners = new ArrayList<>();
    private final MemoryStorage tables = new MemoryStorage();
    private final Machine machine = new Machine(tables, RedisCommands.ALL, LegacyRules.ALL);
    private final Deque<Runnable> held = new ArrayDeque<>();
    private final Limits limits;
    /// All reads and writes, in their order.
    final List<String> asked = new ArrayList<>();
    /// The keys passed to [#expect].
    final List<Bytes> expected = new ArrayList<>();
    /// The number of executed reads.
    int found;
    boolean holds;
    boolean leads = true;
    @Nullable
    Outcome outcome;
    /// The revision that this node's disk has; null for the applied one.
    @Nullable
    Revision syncedHere;
    /// The revision that this node has applied; null for the latest.
    @Nullable
    Revision appliedHere;
    long replicasApplied;
    /// The address of the third node for Redis clients.
    @Nullable
    Address third = new Address("10.0.0.3", 6400);
    boolean hasLeader = true;
    boolean leaderServes = true;
    /// Whether [#node] fails, and the number of failed calls.
    boolean broken;
    int brokenLooks;
    /// The numbers of members that are offline.
    final Set<Integer> silent = new HashSet<>();
    Duration toldAgo = Duration.ZERO;
    int clusterLooks;
    private long clusterMillis = 1_000_000;
    /// Whether the time follows the system clock.
    boolean followsClock;

    private SecurityRecord security = SecurityRecord.NONE;
    private ScriptRecord scripts = ScriptRecord.NONE;
    /// Whether changes of the scripts are refused, as they are under older rules.
    boolean refusesScripts;
    /// What [#executesOnLeader] returns. It does not change how this store performs writes.
    boolean claimsVersion5;
    /// Whether it reports version 7 of the rules, and executes transactions as a leader does.
    boolean hasStrictWatches;
    ProgramRunner programs = (code, _) -> code;
    /// Called with each new version of the security settings.
    Consumer<SecurityRecord> onSecurity = _ -> {
    };

    /// For the timeouts of blocking commands.
    @Nullable
    IoEventLoop loop;
    private @Nullable Waits waits;

    FakeStore(Limits limits) {
        this.limits = limits;
        machine.apply(1, Payload.upgrade(RulesVersion.NEWEST, stamp()));
    }

    @Override
    public void write(Command command, Ack ack, Duration timeout, Consumer<? super Outcome> reply) {
        asked(command.getClass().getSimpleName());
        var refusal = limits.check(command);
        if (refusal != null) {
            reply.accept(new Outcome.Refused(refusal));
        } else {
            answer(() -> reply.accept(outcome == null ? apply(command) : outcome));
        }
    }

    @Override
    public void read(Read read, Consistency consistency, Duration timeout,
            Consumer<? super Outcome> reply) {
        asked(consistency.getClass().getSimpleName());
        var refusal = limits.check(read);
        if (refusal != null) {
            reply.accept(new Outcome.Refused(refusal));
        } else {
            answer(() -> {
                var unread = reply instanceof ReadCaller caller ? caller.refusal() : null;
                reply.accept(unread != null ? unread : outcome == null ? find(read) : outcome);
            });
        }
    }

    @Override
    public void readAll(List<Bytes> keys, Consistency consistency, Duration timeout,
            ReadCaller reply) {
        asked(consistency.getClass().getSimpleName());
        answer(() -> {
            var unread = reply.refusal();
            reply.accept(unread != null ? unread : outcome == null ? find(keys, reply) : outcome);
        });
    }

    private Outcome find(List<Bytes> keys, ReadCaller reply) {
        var results = new ArrayList<Result>();
        long bytes = 0;
        for (var key : keys) {
            var row = MachineReads.valueIn(machine, key);
            results.add(row == null ? Result.Absent.ABSENT : new Result.Found(row));
            bytes += results.getLast().valueBytes();
            var refusal = reply.refusal(bytes);
            if (refusal != null) return refusal;
        }
        found++;
        return new Outcome.Applied(new Result.Batch(results), tables.revision());
    }

    @Override
    public Wait await(WaitingCall call, Consistency consistency, Consumer<? super Outcome> reply) {
        if (waits == null)
            waits = new FakeWaitHost(this, member(1).id()).start(Objects.requireNonNull(loop),
                    machine);
        return waits.add(call, consistency, reply);
    }

    @Override
    public void expect(List<Bytes> keys) {
        expected.addAll(keys);
    }

    private void asked(String what) {
        if (followsClock) {
            pass(Duration.ofMillis(System.currentTimeMillis() - clusterMillis));
        } else {
            asked.add(what);
        }
    }

    private void answer(Runnable answer) {
        if (holds) {
            held.add(answer);
        } else {
            answer.run();
        }
    }

    int heldCount() {
        return held.size();
    }

    void letGo() {
        holds = false;
        while (!held.isEmpty())
            held.remove().run();
    }

    /// Answers in reverse order, as can happen with reads from memory.
    void letGoBackwards() {
        holds = false;
        while (!held.isEmpty())
            held.removeLast().run();
    }

    @Override
    public boolean executesOnLeader() {
        return claimsVersion5;
    }

    @Override
    public ScriptRecord scripts() {
        return scripts;
    }

    private Outcome find(Read read) {
        found++;
        return switch (read) {
            case Read.Plain plain -> machine.read(plain);
            case Read.Program(var code) -> machine.dryRun().run(programs, code).outcome();
            // Without users it ignores the prefix, as a store of the first release does.
            case Read.Scan scan -> page(view -> view.page(
                    security.version() == 0 ? new Read.Scan(scan.after(), scan.count()) : scan));
            case Read.ScanDatabase scan -> page(view -> view.page(scan));
            case RangeRead _, ChangesRead _ ->
                throw new AssertionError("no Redis command reads " + read);
        };
    }

    private Outcome page(Function<KeyView, Result> scan) {
        try (var view = new KeyView(tables.view(), machine.catalog())) {
            return new Outcome.Applied(scan.apply(view), tables.revision());
        }
    }

    private Outcome apply(Command command) {
        if (command instanceof Command.SetSecurity(var next)) {
            if (next.version() != security.version() + 1)
                return new Outcome.Refused(new Refusal.Conflict("changed in the meantime"));
            security = next;
            onSecurity.accept(next);
        }
        if (command instanceof Command.SetScripts(var next)) {
            if (refusesScripts) return new Outcome.Refused(Machine.needsNewerRules(4, 3));
            if (next.version() != scripts.version() + 1)
                return new Outcome.Refused(new Refusal.Conflict("changed in the meantime"));
            scripts = next;
        }
        if (command instanceof Command.Program(var code)) {
            var run = new EntryRehearsal(machine.dryRun(stamp()), machine.calls()).run(programs,
                    code);
            if (run.effects() != null) apply(run.effects());
            return run.outcome();
        }
        if (command instanceof Command.Change)
            return new Outcome.Applied(Result.Done.DONE, tables.revision());
        if (command instanceof SettingsEdit || command instanceof ScriptEdit
                || command instanceof NoteEdit || command instanceof KeepHistory
                || hasStrictWatches && command instanceof Command.Transaction) {
            return DirectHost.execute(machine, tables, stamp(), command, _ -> {
            });
        }
        var payload = Payload.of(stamp(), List.of(CommandCodec.encode(command)));
        return machine.apply(tables.appliedIndex() + 1, payload).getFirst();
    }

    @Override
    public void publish(Bytes channel, Bytes message) {
        listeners.forEach(listener -> listener.published(channel, message));
    }

    @Override
    public void listen(Messages.Listener listener) {
        listeners.add(listener);
    }

    @Override
    public void follow(Follower follower) {
        machine.follow(follower);
    }

    @Override
    public void unfollow(Follower follower) {
        machine.unfollow(follower);
    }

    @Override
    public long expiredKeys() {
        return machine.expiredKeys();
    }

    /// Advances the time. Expired keys are deleted at the next command.
    void pass(Duration time) {
        var due = tables.expiredKeys(stamp(), Limits.DUE_KEYS_MAX);
        if (!due.isEmpty())
            machine.apply(tables.appliedIndex() + 1, Payload.expiredKeys(stamp(), due));
        clusterMillis += time.toMillis();
        machine.apply(tables.appliedIndex() + 1, Payload.of(stamp(), List.of()));
    }

    private Stamp stamp() {
        return new Stamp(clusterMillis, clusterMillis);
    }

    @Override
    public long stalledNanos() {
        return leaderServes ? 0 : Long.MAX_VALUE;
    }

    @Override
    public long clusterMillis() {
        return clusterMillis;
    }

    @Override
    public void list(Bytes prefix, Consistency consistency, Duration timeout,
            Consumer<? super Listing> opened, Consumer<? super Outcome> refused) {
        refused.accept(new Outcome.Overloaded(Outcome.Busy.NOT_READY, "this is a fake"));
    }

    @Override
    public @Nullable Backup backup() {
        return null;
    }

    @Override
    public void compare(long index, Duration timeout, Consumer<? super Comparison> opened,
            Consumer<String> refused) {
        refused.accept("this is a fake");
    }

    private Member member(int number) {
        return new Member(new NodeId(new UUID(7, number)), "n" + number, true,
                new Address("127.0.0.1", 7500 + number), new Address("127.0.0.1", 7400 + number),
                new RespAddresses(number == 3 ? third : new Address("10.0.0." + number, 6400),
                        new Address("10.0.0." + number, 6500)));
    }

    private @Nullable Member leader() {
        return hasLeader ? member(leads ? 1 : 2) : null;
    }

    @Override
    public Revision syncedRevision() {
        return syncedHere == null ? node().revision() : syncedHere;
    }

    @Override
    public NodeView node() {
        var applied = appliedHere == null ? tables.revision() : appliedHere;
        if (broken) {
            brokenLooks++;
            throw new IllegalStateException("this is a test");
        }
        return new NodeView(member(1), leads, leader(), 3, leaderServes, applied,
                10 + applied.number(), Duration.ZERO, null);
    }

    @Override
    public ClusterView cluster() {
        clusterLooks++;
        var members = new ArrayList<ClusterView.Peer>();
        for (int i = 1; i <= 3; i++) {
            members.add(new ClusterView.Peer(member(i),
                    i == 1 ? node().appliedIndex() : replicasApplied, 0, 0,
                    Duration.ZERO,
                    silent.contains(i) ? Duration.ofSeconds(5) : Duration.ZERO, null,
                    Set.of()));
        }
        var leader = leader();
        int version = hasStrictWatches ? RulesVersion.V7 : 0;
        return new ClusterView(new ClusterId(new UUID(7, 9)), 3,
                leader == null ? null : leader.id(), 5, false,
                members, toldAgo, List.of(), new ClusterView.Rules(version, version, null));
    }

    @Override
    public List<ClusterEvent> events(long after) {
        return List.of();
    }

    @Override
    public SecurityRecord security() {
        return security;
    }

    @Override
    public Limits limits() {
        return limits;
    }
}
