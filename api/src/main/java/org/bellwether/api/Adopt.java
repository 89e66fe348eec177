package org.bellwether.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// Takes over changes of another store, whose keys keep their revisions and versions. It is the one way
/// to change leases during an [import][Settings#IMPORT]. The history so far ends.
///
/// The response is [Result.Done]. If the note or a key is refused, nothing changes.
///
/// @param note     without steps; it changes in the same write. Its removal takes a revision
/// @param revision the store has at least this one afterwards; no key has a later one
/// @param leases   are granted first, unless they exist
/// @param changes  in their order
/// @param ended    leases that are revoked last
public record Adopt(NoteEdit note, Revision revision, List<LeaseEdit.Grant> leases,
        List<Adopt.KeyState> changes, List<Long> ended) implements Command {
    public Adopt {
        leases = List.copyOf(leases);
        changes = List.copyOf(changes);
        ended = List.copyOf(ended);
    }

    /// A key as the other store has it.
    ///
    /// @param value null if it is deleted. Its expiry time does not count
    public record KeyState(Bytes key, @Nullable Versioned value, long lease) {}

    @Override
    public List<Bytes> keys() {
        return changes.stream().map(KeyState::key).toList();
    }

    @Override
    public long bytes() {
        return changes.stream().mapToLong(
                each -> each.key.length() + (each.value == null ? 0L : each.value.value().length()))
                .sum();
    }

    /// Returns the number of its leases and changes.
    public int parts() {
        return leases.size() + changes.size() + ended.size();
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        if (!note.steps().isEmpty()) return new Refusal.Malformed("the note has steps");
        var refusal = note.check(limits);
        if (refusal == null) refusal = Limits.firstRefusal(leases, grant -> grant.check(limits));
        if (refusal == null) refusal = Limits.firstRefusal(changes, each -> check(each, limits));
        return refusal != null
                ? refusal
                : limits.checkCount("import", "changes", Math.max(1, parts()));
    }

    private @Nullable Refusal check(KeyState state, Limits limits) {
        var value = state.value;
        if (value == null) return limits.checkKey(state.key);
        if (value.version() < 1 || value.created().number() < 1
                || value.created().compareTo(value.modified()) > 0
                || value.modified().compareTo(revision) > 0)
            return new Refusal.Malformed("a key has impossible revisions, or no version");
        return new Command.Put(state.key, value.value()).check(limits);
    }
}
