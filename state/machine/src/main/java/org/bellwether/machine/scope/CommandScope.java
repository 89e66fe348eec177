package org.bellwether.machine.scope;

import java.util.List;
import java.util.Objects;
import org.bellwether.api.Bytes;
import org.bellwether.api.Limits;
import org.bellwether.fields.PopId;
import org.bellwether.jobs.PopForm;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.Keyspace;
import org.bellwether.machine.mutation.Journal;
import org.bellwether.machine.mutation.KeyMutator;
import org.bellwether.machine.mutation.Mutation;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.tree.Work;
import org.bellwether.storage.Stamp;
import org.jspecify.annotations.Nullable;

/// The keys, the clocks and the work of one run of a command or a timer.
public class CommandScope {
    private final Setting setting;
    private final StagedKeys staged;
    private final StagedDatabase database;

    /// The inputs of a command beside its arguments.
    ///
    /// @param nowMillis     see [CommandScope#nowMillis]
    /// @param seed          of random numbers; for a write it is the same on all nodes
    /// @param replyBytesMax the last string may exceed it
    /// @param blockBytesMax limit for the blocks that the command changes
    /// @param journal       gets the mutations; null if none are recorded
    public record Setting(int database, long nowMillis, long seed, Work work, int replyBytesMax,
            Limits limits, long blockBytesMax, @Nullable Journal journal) {}

    public CommandScope(Keyspace keyspace, Setting setting) {
        this.setting = setting;
        this.staged = new StagedKeys(keyspace, setting.work, setting.blockBytesMax,
                setting.journal);
        this.database = new StagedDatabase(staged, setting.database);
    }

    /// Creates another way to the same changes and the same work.
    protected CommandScope(CommandScope same) {
        this.setting = same.setting;
        this.staged = same.staged;
        this.database = same.database;
    }

    /// Returns a scope that counts no work. It sees none of the changes in this one.
    public final CommandScope uncounted() {
        return new CommandScope(staged.keyspace, new Setting(setting.database, setting.nowMillis,
                setting.seed, new Work(Long.MAX_VALUE), setting.replyBytesMax, setting.limits,
                setting.blockBytesMax, null));
    }

    /// Makes the changes of a command that has ended.
    public final void commit(ChangedKeyspace keyspace) {
        staged.commit(keyspace);
    }

    /// Like [#commit], if only the form in which collections are stored has changed. It takes no
    /// revision, so a client that watches the keys sees no change.
    public final void commitSameContents(ChangedKeyspace keyspace) {
        staged.commitSameContents(keyspace);
    }

    /// Returns the database that the client has selected.
    public final StagedDatabase keys() {
        return database;
    }

    public final StagedDatabase database(int number) {
        return new StagedDatabase(staged, Objects.checkIndex(number, Limits.DATABASES));
    }

    /// Deletes all keys of a database, without staging. The command must change nothing else.
    public final void flush(int number) {
        applyAtOnce(new Mutation.Flush(number));
    }

    /// Exchanges two databases, like [#flush].
    public final void swap(int one, int other) {
        applyAtOnce(new Mutation.Swap(one, other));
    }

    /// Must be called before the command uses a key.
    public final void reportTakesTo(@Nullable TakeListener listener) {
        staged.takes = listener;
    }

    /// See [TakeListener#onDelivery].
    public final void onDelivery(Bytes key, long entries) {
        if (staged.takes != null && entries > 0)
            staged.takes.onDelivery(new Location(setting.database, key), entries);
    }

    /// Lets [#keepPop] keep elements.
    public final void keepPopsAs(PopId id, PopForm form) {
        staged.popId = id;
        staged.popForm = form;
    }

    /// Whether the command has the ID of a pop, this list has redelivery, and there is room.
    public final boolean keepsPopsOf(Bytes key) {
        var catalog = staged.keyspace.catalog();
        return staged.popId != null && catalog.queues().covers(key, staged.popForm)
                && catalog.kept().hasRoom(catalog.settings());
    }

    /// Keeps the elements that the command removes from an end of a list next; see [#keepsPopsOf].
    public final void keepPop(Bytes key, boolean isLeft, List<byte[]> elements) {
        staged.keep(new Mutation.KeepPop(new Location(setting.database, key),
                Objects.requireNonNull(staged.popId), isLeft, elements.size()), elements);
    }

    private void applyAtOnce(Mutation.Direct mutation) {
        new KeyMutator((ChangedKeyspace) staged.keyspace, setting.journal).apply(mutation);
    }

    /// Trees and the reply count their own work. A command adds that of its loops, sorting and
    /// parsing, and the memory of what it collects.
    public final Work work() {
        return setting.work;
    }

    public final Limits limits() {
        return setting.limits;
    }

    /// Returns the version of the rules in effect. A write that is corrected must keep its behaviour
    /// under older versions, so that all nodes apply a log alike.
    public final int rulesVersion() {
        return staged.keyspace.rulesVersion();
    }

    /// Returns the clocks of the last applied entry, which decide what has expired.
    public final Stamp clocks() {
        return staged.keyspace.now();
    }

    /// Whether a date has passed by the [#clocks]. If so, the log gets that time even if the command
    /// changes nothing, so that no later read sees an earlier one.
    public final boolean hasPassed(long dateMillis) {
        if (dateMillis > clocks().clockMillis() || clocks().holdsExpiry()) {
            dependsOnDate(dateMillis);
            return false;
        }
        staged.keyspace.timeSeen();
        return true;
    }

    /// Says that the result changes at a date after the [#clocks]. If the node's own clock has passed
    /// that date, a read waits for the log, and runs again.
    public final void dependsOnDate(long dateMillis) {
        staged.keyspace.deadlineSeen(clocks().deadlineAt(dateMillis));
    }

    /// Returns the time in milliseconds since 1970: that of its entry for a write, and the node's
    /// estimate for a read. It can go back if the leader's clock does.
    public final long nowMillis() {
        return setting.nowMillis;
    }

    protected final Setting setting() {
        return setting;
    }

    /// Says that this command has changed only what clients do not watch, such as the time at which a
    /// consumer was seen. It then takes no revision.
    public final void keepContents() {
        staged.keepsContents = true;
    }
}
