package org.bellwether.node.state;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyStatistics;
import org.bellwether.api.NodeId;
import org.bellwether.api.Settings;
import org.bellwether.machine.keyspace.KeyView;
import org.bellwether.node.context.LocalState;
import org.bellwether.node.context.NodeContext;
import org.bellwether.node.loop.Loop;
import org.bellwether.raft.Raft;
import org.bellwether.request.RulesVersion;
import org.bellwether.transport.PeerMessage;
import org.jspecify.annotations.Nullable;

/// Keeps the stored bytes below the setting `maxmemory` (ADR 23). The leader chooses keys and appends
/// their removal. Replicas tell it which keys their clients read.
public final class Eviction implements KeyStatistics.Observer {
    /// Eviction keeps this fraction of the limit free, …
    private static final int FREE_SHARE = 100;
    /// … and the search for keys begins when less than this fraction is.
    private static final int SEARCH_SHARE = 20;
    /// Rows of deleted keys count as free for this long after the first has appeared, …
    private static final long GARBAGE_PATIENCE_NANOS = Duration.ofSeconds(2).toNanos();
    /// … and for this long after the tables last became smaller.
    private static final long SHRINK_PATIENCE_NANOS = Duration.ofMillis(100).toNanos();
    /// A replica reports at most this many reads for each tick.
    private static final int REPORTED_MAX = 4_096;

    private final LocalState state;
    private final long heapBytes;
    private final NodeContext context;
    private final RowCensus census;
    private final Supplier<KeyView> views;
    private final BackgroundThread background;
    private final Loop loop;
    private EvictionRule rule = EvictionRule.of(Settings.DEFAULT);
    /// Both are null unless this node leads and evicts.
    private @Nullable RecentUses uses;
    private @Nullable VictimSearch search;
    /// The hashes of the keys that were read here since the last tick; null unless the leader needs them.
    private @Nullable ByteBuffer reads;
    private long lastEntryIndex;
    private long bytesAtLastTick;
    /// When the tables last had no rows of deleted keys.
    private long cleanNanos;
    private long shrunkNanos;

    Eviction(LocalState state, long heapBytes, NodeContext context, RowCensus census,
            Supplier<KeyView> views, BackgroundThread background, Loop loop) {
        this.state = state;
        this.heapBytes = heapBytes;
        this.context = context;
        this.census = census;
        this.views = views;
        this.background = background;
        this.loop = loop;
    }

    /// Whether the limit is exceeded, and eviction cannot change that.
    public boolean refusesGrowth() {
        follow(state.machine().catalog().settings());
        if (rule.bytesMax() == 0) return false;
        long bytes = storedBytes();
        if (bytes <= rule.bytesMax() || isShrinking()) return false;
        return !rule.evicts() || search != null && search.protectedBytes(bytes) > rule.bytesMax();
    }

    /// Returns 0 until the rows are counted. The history has a limit of its own, and grows by each
    /// eviction.
    private long storedBytes() {
        var totals = census.totals();
        return totals == null
                ? 0
                : Math.max(0, totals.bytes() - state.machine().catalog().history().bytes());
    }

    /// Whether rows of deleted keys are about to be removed. They would count otherwise, and too many
    /// keys would go.
    private boolean isShrinking() {
        long now = loop.nanoTime();
        return hasGarbage() && (now - cleanNanos < GARBAGE_PATIENCE_NANOS
                || now - shrunkNanos < SHRINK_PATIENCE_NANOS);
    }

    private boolean hasGarbage() {
        var catalog = state.machine().catalog();
        return catalog.hasGarbage() || catalog.flushedKeys(state.storage().metadata().keys()) > 0;
    }

    private void follow(Settings settings) {
        if (settings.equals(rule.settings())) return;
        boolean continues = settings.actsLike(rule.settings());
        rule = EvictionRule.of(settings);
        if (continues) return;
        close();
        if (rule.needsUses()) {
            state.machine().usedKeys().add(this);
        } else {
            state.machine().usedKeys().remove(this);
            uses = null;
            reads = null;
        }
    }

    public void onTick(Raft core) {
        if (!context.tablesAreTrusted() || state.machine().version() < RulesVersion.V5) return;
        follow(state.machine().catalog().settings());
        if (rule.bytesMax() == 0) return;
        // A replica counts too, so that it knows the size when it leads.
        long bytes = storedBytes();
        if (bytes < bytesAtLastTick) shrunkNanos = loop.nanoTime();
        if (!hasGarbage()) cleanNanos = loop.nanoTime();
        bytesAtLastTick = bytes;
        if (!rule.evicts() || rule.settings().isImporting()) return;
        if (core.leads()) {
            evict(core, bytes);
        } else {
            close();
            uses = null;
            report(core.leader());
        }
    }

    private void evict(Raft core, long bytes) {
        reads = null;
        if (uses == null) uses = new RecentUses(heapBytes);
        if (search == null) {
            search = new VictimSearch(rule,
                    new VictimSearch.Parts(views, state.storage(), uses, background, loop));
            lastEntryIndex = 0;
        }
        var current = search;
        if (rule.needsUses()) uses.fit(state.storage().metadata().keys());
        current.closeOldView();
        if (state.storage().appliedIndex() < lastEntryIndex) return;
        long free = rule.bytesMax() - bytes;
        // Rows of deleted keys must not be taken for keys that stay.
        if (free < rule.bytesMax() / SEARCH_SHARE) current.proceed(hasGarbage() ? 0 : bytes);
        long wanted = rule.bytesMax() / FREE_SHARE - free;
        if (wanted <= 0 || isShrinking()) return;
        current.dropUsed(wanted);
        if (!current.found().isEmpty()
                && context.proposeEviction(current.found(), rule.settings(), wanted))
            lastEntryIndex = core.last().index();
    }

    private void report(@Nullable NodeId leader) {
        if (!rule.needsUses()) return;
        if (reads == null) reads = ByteBuffer.allocate(Integer.BYTES * REPORTED_MAX);
        if (leader != null && reads.position() > 0)
            context.send(leader,
                    new PeerMessage.KeysRead(Arrays.copyOf(reads.array(), reads.position())));
        reads.clear();
    }

    @Override
    public void used(int database, Bytes key) {
        if (uses != null) {
            uses.add(RecentUses.hash(database, key), state.storage().revision().number());
        } else if (reads != null && reads.hasRemaining()) {
            reads.putInt(RecentUses.hash(database, key));
        }
    }

    public void received(PeerMessage.KeysRead report) {
        var hashes = ByteBuffer.wrap(report.hashes()).asIntBuffer();
        while (uses != null && hashes.hasRemaining())
            uses.add(hashes.get(), state.storage().revision().number());
    }

    /// Forgets the search: this node does not lead, is closing, or has other tables or settings.
    void close() {
        if (search != null) search.close();
        search = null;
    }
}
