package org.bellwether.machine.mutation;

import java.util.List;
import java.util.UUID;
import org.bellwether.api.Bytes;
import org.bellwether.api.FeedEdit;
import org.bellwether.api.HistoryPosition;
import org.bellwether.api.KeyChange;
import org.bellwether.api.KeyEvent;
import org.bellwether.api.LeaseEdit;
import org.bellwether.api.NumberedWrite;
import org.bellwether.api.Revision;
import org.bellwether.api.Settings;
import org.bellwether.api.Traits;
import org.bellwether.api.Upload;
import org.bellwether.fields.PopId;
import org.bellwether.machine.history.KeySelector;
import org.bellwether.machine.history.RouteKind;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.keyspace.KeptPops;
import org.bellwether.machine.keyspace.ScriptPages;
import org.bellwether.machine.keyspace.TakenElements;
import org.bellwether.machine.rows.CollectionRow;
import org.bellwether.machine.rows.Location;
import org.bellwether.machine.rows.StringPieces;
import org.bellwether.machine.rows.ValueType;
import org.bellwether.machine.tree.Element;

/// One operation on keys or elements, as the log carries it under version 5 of the rules. The leader
/// records them while it executes a write, and the other nodes replay them.
///
/// They name keys and elements, never blocks, and each is defined on any state. So a leader with
/// wrong tables can write wrong values, but cannot break the trees of a healthy replica (ADR 21).
/// Their effects and their encoding are rules: see `docs/formats.md`.
public sealed interface Mutation {
    /// Takes effect at once; see [KeyMutator].
    sealed interface Direct extends Mutation {}

    /// Belongs to a command on collections, and takes effect with the next [Commit].
    sealed interface Staged extends Mutation {}

    /// A mutation of one key.
    sealed interface OfKey extends Mutation {
        Location key();
    }

    /// A mutation of the collection in a key. If the key holds something else, it first gets an
    /// empty collection of this type. Positions outside the collection are moved to its end.
    sealed interface OfCollection extends Staged, OfKey {
        ValueType type();
    }

    // Strings, and keys of any type. They get the revision of the next `Advance`.

    /// @param setsExpiry whether the deadline is new, and so has an event
    /// @param inPieces   whether the value is stored as a large string
    record Put(Location key, Bytes value, long deadline, boolean setsExpiry,
            boolean inPieces) implements Direct, OfKey {}

    /// Like its put, and gives the key traits. A lease that does not exist is left out.
    record PutWithTraits(Put put, Traits traits) implements Direct, OfKey {
        @Override
        public Location key() {
            return put.key();
        }
    }

    /// Changes a string, and keeps its deadline.
    ///
    /// @param kind one of [MutationCodes#EDITS]
    record Edit(Location key, KeyChange.Kind kind, Patch patch) implements Direct, OfKey {}

    record Delete(Location key) implements Direct, OfKey {}

    /// Like [Delete], with another event.
    record Evict(Location key) implements Direct, OfKey {}

    /// Like [Delete], for a key whose lease has run out.
    record Lapse(Location key) implements Direct, OfKey {}

    record Expire(Location key, long deadline) implements Direct, OfKey {}

    record Rename(Location key, Bytes to) implements Direct, OfKey {}

    /// Copies a string that is one row.
    record Copy(Location key, Bytes to) implements Direct, OfKey {}

    /// See [Upload.Piece].
    record AddToUpload(Upload.Piece piece) implements Direct {}

    record FinishUpload(Location key, UUID id, long deadline,
            boolean setsExpiry) implements Direct, OfKey {}

    record DropUpload(UUID id) implements Direct {}

    /// Ends a command that has changed keys directly.
    record Advance() implements Direct {}

    /// Begins or ends the commands of one write, which share a revision. It needs version 7.
    record ShareRevision(boolean begins) implements Direct {}

    /// Stores what the leader knows of a queue. It needs version 7.
    ///
    /// @param content empty to forget the queue
    record NoteQueue(Location key, Bytes content) implements Direct, OfKey {}

    // Whole databases and expiry. These take a revision themselves.

    record Clear() implements Direct {}

    record Flush(int database) implements Direct {}

    record Swap(int one, int other) implements Direct {}

    /// See [ChangedKeyspace#removeDue].
    record RemoveDue(List<Bytes> rowKeys) implements Direct {}

    record Publish(Bytes channel, Bytes message) implements Direct {}

    /// See [ScriptPages#edit].
    record EditScripts(boolean appends, Bytes content) implements Direct {}

    /// Replaces all settings.
    record Configure(Settings settings) implements Direct {}

    /// Adds a lease, unless it exists.
    record GrantLease(LeaseEdit.Grant grant) implements Direct {}

    /// Removes a lease. Its keys stay.
    record DropLease(long id) implements Direct {}

    /// Stores the outcome of a [Once] or a [NumberedWrite].
    record Remember(Bytes id, Bytes content, long deadline) implements Direct {}

    /// Begins to record some keys, in a history of their own or in a shared one.
    record BeginHistory(KeySelector keys, RouteKind kind) implements Direct {}

    /// Deletes the row of a key if it has expired.
    record RemoveExpired(Location key) implements Direct, OfKey {}

    /// Gives an existing key other revisions and another version.
    record Backdate(Location key, Revision created, Revision modified,
            long version) implements Direct, OfKey {}

    /// Raises the revision to this one, if it is lower. The history so far ends.
    record SkipTo(Revision revision) implements Direct {}

    // Feeds, from version 11 on. These take no revision.

    /// Adds a feed, or replaces the definition of the one with this name.
    record CreateFeed(FeedEdit.Create definition) implements Direct {}

    record DropFeed(String name) implements Direct {}

    /// Moves the position of a feed, unless that is further already.
    record AcknowledgeFeed(String name, HistoryPosition position) implements Direct {}

    /// Drops the backlog of a feed, because the cluster needs its space. Within a command that has
    /// changed a key, the feed also loses all changes of that revision.
    record GiveUpFeed(String name) implements Direct {}

    // Redelivery, from version 6 on.

    /// Copies elements from an end of a list to the [KeptPops]. Their removal follows.
    record KeepPop(Location key, PopId id, boolean isLeft, long count) implements Staged, OfKey {}

    /// See [KeptPops#release].
    record ReleasePops(List<PopId> ids, boolean returns) implements Direct {}

    /// Adds removed elements to the [KeptPops]. It needs version 7, as the next two do.
    record KeepElements(PopId id, List<TakenElements> taken) implements Direct {}

    /// See [KeptMembers#cancel].
    record CancelMembers(Location key, List<Bytes> digests) implements Direct, OfKey {}

    /// Like [Delete], but the elements of earlier pops can still return to the key.
    record Drain(Location key) implements Direct, OfKey {}

    // Collections as a whole.

    /// Gives up the collection of a key.
    record Discard(Location key) implements Staged, OfKey {}

    /// Gives a key an empty collection.
    record Create(Location key, ValueType type) implements Staged, OfKey {}

    record Move(Location key, int database) implements Staged, OfKey {}

    record Duplicate(Location key, Location target) implements Staged, OfKey {}

    // Elements: the methods of `Tree`.

    record PutElement(Location key, ValueType type, Element element) implements OfCollection {}

    record RemoveElement(Location key, ValueType type, Bytes element) implements OfCollection {}

    record InsertAt(Location key, ValueType type, long position,
            Bytes value) implements OfCollection {}

    record SetAt(Location key, ValueType type, long position,
            Bytes value) implements OfCollection {}

    record RemoveRange(Location key, ValueType type, long from, long to) implements OfCollection {}

    /// Replaces all elements.
    record Load(Location key, ValueType type, List<Element> elements) implements OfCollection {}

    // Strings in pieces, from version 8 on.

    /// Gives a key the pieces of a string.
    ///
    /// @param patch for the string that the key had before the command
    record SplitString(Location key, Patch patch) implements Staged, OfKey {}

    /// See [StringPieces#patch].
    record PatchPiece(Location key, int offset, Bytes bytes) implements OfCollection {
        public PatchPiece {
            if (bytes.length() > StringPieces.endOfPiece(offset) - offset)
                throw new IllegalArgumentException("a patch exceeds its piece");
        }

        @Override
        public ValueType type() {
            return ValueType.STRING;
        }
    }

    // The end of a command: what each changed key holds, in the order of their commit.

    /// @param patch for the string that the key had before the command
    record StoreString(Location key, Patch patch, long deadline) implements Staged, OfKey {}

    /// The other components are those of a [CollectionRow].
    record StoreCollection(Location key, ValueType type, boolean isLarge, long timer,
            long[] numbers, long deadline) implements OfCollection {}

    record StoreNothing(Location key) implements Staged, OfKey {}

    /// See [KeyEvent].
    record Announce(Location key, char group, String name) implements Staged, OfKey {}

    /// @param changesContents false if only the form of collections has changed, which takes no
    ///                        revision
    record Commit(boolean changesContents) implements Staged {}
}
