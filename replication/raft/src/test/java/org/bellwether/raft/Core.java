package org.bellwether.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.bellwether.api.NodeId;
import org.jspecify.annotations.Nullable;

/// One core with a simulated disk: performs the core's effects as a node does. [#crash] removes
/// what was not synced.
final class Core {
    /// Creates a core from the content of its disk; tests that plant a bug create a subclass.
    @FunctionalInterface
    interface Maker {
        Raft make(Core core, List<Position> termStarts, List<Entry> tail, List<Entry> memberships);

        Maker HONEST = (core, termStarts, tail, memberships) -> new Raft(core.id, core.config,
                core::randomNumber, core.keptBallot, core.keptBase, termStarts, core.keptLast(),
                core.keptCommit, tail,
                memberships);
    }

    /// A group on its way to the disk, and the messages that leave when it is synced.
    private record Group(@Nullable Persist persist, List<Envelope> promises) {}

    final String name;
    final NodeId id;
    final RaftConfig config;
    private final Maker maker;

    /// The log after its base.
    final List<Entry> kept = new ArrayList<>();
    Position keptBase = Position.NONE;
    /// The saved state: the entries that were applied when it was saved.
    private List<Entry> saved = List.of();
    Ballot keptBallot = Ballot.INITIAL;
    long keptCommit = 1;

    // State that a crash removes.
    private final Deque<Group> unsynced = new ArrayDeque<>();
    private final Deque<Effects.Fetch> unread = new ArrayDeque<>();
    final List<Entry> applied = new ArrayList<>();
    long readable;
    long lastTicket;
    @Nullable
    NodeId wantsSnapshotFrom;
    int starts;
    private @Nullable Raft raft;

    /// Whether groups wait for [#sync] and fetches for [#read].
    boolean diskWaits;
    /// The next random numbers; when it is empty, [#randomNumbers] chooses them.
    final Deque<Integer> nextRandomNumbers = new ArrayDeque<>();
    IntUnaryOperator randomNumbers;
    Consumer<Envelope> network = _ -> {
    };
    Consumer<Effects> watcher = _ -> {
    };

    Core(Member member, Entry bootstrap, RaftConfig config, Maker maker) {
        this.name = member.name();
        this.id = member.id();
        this.config = config;
        this.maker = maker;
        this.randomNumbers = bound -> (member.number() - 1) * bound / member.of();
        kept.add(bootstrap);
        start();
    }

    /// @param number from 1 to `of`
    record Member(String name, NodeId id, int number, int of) {}

    int randomNumber(int bound) {
        int roll = nextRandomNumbers.isEmpty()
                ? randomNumbers.applyAsInt(bound)
                : nextRandomNumbers.removeFirst();
        if (roll < 0 || roll >= bound)
            throw new AssertionError(roll + " is not less than " + bound);
        return roll;
    }

    Raft raft() {
        if (raft == null) throw new AssertionError(name + " is down");
        return raft;
    }

    boolean isUp() {
        return raft != null;
    }

    // Start and crash.

    void start() {
        if (raft != null) throw new AssertionError(name + " is up");
        finishInstall();
        applied.clear();
        applied.addAll(saved.subList(0, (int) keptBase.index()));
        applied.addAll(kept.subList(0, (int) (keptCommit - keptBase.index())));
        var memberships = new ArrayList<>(saved.subList(0, (int) keptBase.index()));
        memberships.addAll(kept);
        memberships.removeIf(entry -> entry.kind() != Entry.Kind.MEMBERSHIP);
        wantsSnapshotFrom = null;
        readable = 0;
        lastTicket = 0;
        starts++;
        var termStarts = new ArrayList<Position>();
        if (keptBase.index() > 0) termStarts.add(keptBase);
        for (var entry : kept) {
            if (termStarts.isEmpty() || termStarts.getLast().term() != entry.term())
                termStarts.add(entry.position());
        }
        raft = maker.make(this, termStarts,
                List.copyOf(kept.subList((int) (keptCommit - keptBase.index()), kept.size())),
                memberships);
    }

    /// As a node does at its start: the saved state may be ahead of the log.
    private void finishInstall() {
        if (saved.isEmpty()) return;
        var position = saved.getLast().position();
        if (position.index() > keptBase.index() && !keeps(position))
            restartLog(position);
        keptCommit = Math.max(keptCommit, position.index());
    }

    private void restartLog(Position base) {
        kept.clear();
        keptBase = base;
        keptCommit = base.index();
    }

    boolean keeps(Position position) {
        long at = position.index() - keptBase.index();
        if (at == 0) return position.equals(keptBase);
        return at > 0 && at <= kept.size() && kept.get((int) at - 1).position().equals(position);
    }

    /// A copy of the node's data directory.
    record DiskCopy(List<Entry> log, Ballot ballot, long commit) {}

    DiskCopy copyDisk() {
        return new DiskCopy(List.copyOf(kept), keptBallot, keptCommit);
    }

    void restoreDisk(DiskCopy copy) {
        kept.clear();
        kept.addAll(copy.log);
        keptBallot = copy.ballot;
        keptCommit = copy.commit;
    }

    void crash() {
        raft = null;
        unsynced.clear();
        unread.clear();
    }

    Position keptLast() {
        return kept.isEmpty() ? keptBase : kept.getLast().position();
    }

    /// Restarts with a log whose entries after the bootstrap record have these terms.
    void restartWithTerms(long... terms) {
        crash();
        kept.subList(1, kept.size()).clear();
        for (long term : terms) {
            var position = new Position(term, kept.size() + 1);
            kept.add(Entry.of(position, Entry.Kind.COMMANDS, bytes(position.toString())));
        }
        keptBallot = new Ballot(keptLast().term(), null);
        keptCommit = 1;
        start();
    }

    /// Restarts with this ballot.
    void restartInTerm(long term, @Nullable NodeId vote) {
        crash();
        keptBallot = new Ballot(term, vote);
        start();
    }

    // Events.

    Effects handle(Event event) {
        var effects = raft().handle(event);
        // Checked before any effect is performed, so that the rules see each promise at its time.
        watcher.accept(effects);
        if (effects.persist() != null || !effects.sendWhenSynced().isEmpty())
            unsynced.add(new Group(effects.persist(), effects.sendWhenSynced()));
        effects.sendNow().forEach(network);
        for (var entry : effects.committed())
            applied.add(entry);
        if (effects.snapshotFrom() != null) wantsSnapshotFrom = effects.snapshotFrom();
        readable = Math.max(readable, effects.readableThrough());
        unread.addAll(effects.fetch());
        releasePromises();
        if (!diskWaits) {
            sync();
            readAll();
        }
        return effects;
    }

    Effects receive(Core from, Message message) {
        return handle(new Event.Received(from.id, message));
    }

    void tick() {
        handle(new Event.Tick());
    }

    void tick(int times) {
        for (int i = 0; i < times; i++)
            tick();
    }

    // Snapshots.

    /// Saves the state as of this index, and compacts the log up to there, if it is synced.
    void compact(long index) {
        if (index <= saved.size() || index > raft().syncedIndex()) return;
        saved = List.copyOf(applied.subList(0, (int) index));
        var base = saved.getLast().position();
        kept.subList(0, (int) (index - keptBase.index())).clear();
        keptBase = base;
        keptCommit = Math.max(keptCommit, index);
        handle(new Event.Compacted(base));
    }

    /// Saves a snapshot, and then installs it.
    void install(List<Entry> state) {
        wantsSnapshotFrom = null;
        if (state.size() <= applied.size()) return;
        saved = List.copyOf(state);
        applied.clear();
        applied.addAll(state);
        var list = state.stream().filter(entry -> entry.kind() == Entry.Kind.MEMBERSHIP).toList()
                .getLast();
        handle(new Event.Installed(state.getLast().position(), list));
    }

    /// Proposes one entry per text.
    void propose(String... texts) {
        handle(new Event.Propose(List.of(texts).stream().map(Core::bytes).toList()));
    }

    static byte[] bytes(String text) {
        return text.getBytes(java.nio.charset.StandardCharsets.UTF_8);
    }

    /// Asks for a linearizable read; see [#mayServe].
    long read() {
        long ticket = ++lastTicket;
        handle(new Event.Read(ticket));
        return ticket;
    }

    boolean mayServe(long ticket) {
        return readable >= ticket;
    }

    // The disk.

    boolean isDiskIdle() {
        return unsynced.isEmpty();
    }

    int unsyncedGroups() {
        return (int) unsynced.stream().filter(group -> group.persist != null).count();
    }

    /// Messages without a group wait only for the groups before them.
    private void releasePromises() {
        while (!unsynced.isEmpty() && unsynced.getFirst().persist == null)
            unsynced.removeFirst().promises.forEach(network);
    }

    /// Syncs everything written so far as one batch.
    void sync() {
        syncGroups(unsynced.size());
    }

    /// Syncs the oldest `count` groups as one batch.
    void syncGroups(int count) {
        var synced = syncSilently(count);
        if (synced != null) handle(new Event.DiskSynced(synced));
    }

    /// The same, but the core is not told yet.
    @Nullable
    Synced syncSilently(int count) {
        boolean any = false;
        for (int i = 0; i < count && !unsynced.isEmpty(); i++) {
            var group = unsynced.removeFirst();
            if (group.persist != null) {
                keep(group.persist);
                any = true;
            }
            group.promises.forEach(network);
        }
        releasePromises();
        return any ? new Synced(keptLast(), keptBallot) : null;
    }

    private void keep(Persist group) {
        var ballot = group.ballot();
        if (ballot != null) keptBallot = ballot;
        var restart = group.restart();
        if (restart != null && !keeps(restart.base())) restartLog(restart.base());
        long base = keptBase.index();
        if (group.truncateFrom() > 0)
            kept.subList((int) (group.truncateFrom() - 1 - base), kept.size()).clear();
        for (var entry : group.entries()) {
            if (entry.index() != keptLast().index() + 1)
                throw new AssertionError(name + " leaves a gap before " + entry);
            kept.add(entry);
        }
        keptCommit = Math.min(Math.max(keptCommit, group.commitIndex()), keptLast().index());
    }

    Deque<Effects.Fetch> unread() {
        return unread;
    }

    void readAll() {
        while (!unread.isEmpty())
            readOne();
    }

    /// Answers the oldest fetch.
    void readOne() {
        var fetch = unread.removeFirst();
        var entries = new ArrayList<Entry>();
        int bytes = 0;
        long base = keptBase.index();
        boolean gone = fetch.fromIndex() <= base;
        for (long i = fetch.fromIndex(); !gone && i <= keptLast().index(); i++) {
            var entry = kept.get((int) (i - base) - 1);
            bytes += entry.bytes();
            if (!entries.isEmpty() && bytes > fetch.bytesMax()) break;
            entries.add(entry);
        }
        handle(new Event.Fetched(fetch.peer(), entries));
    }

    /// The core's log: the durable entries and those on their way to the disk.
    List<Position> log() {
        var log = new ArrayList<Position>();
        for (long i = raft().base().index() + 1; i <= raft().last().index(); i++)
            log.add(new Position(raft().termAt(i), i));
        return log;
    }

    @Override
    public String toString() {
        return name;
    }
}
