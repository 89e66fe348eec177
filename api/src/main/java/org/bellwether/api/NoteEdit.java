package org.bellwether.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// **Internal:** not for applications.
///
/// Changes a [note][Settings#note] of the cluster if it still has the expected text, and performs
/// commands in the same write. So a task that outlives leaders and processes can record its progress
/// together with its work, and a second attempt after [Outcome.Unknown] does nothing twice.
///
/// The response is [Result.Done]. Another text is a [Refusal.Conflict]. If a step is refused for any
/// reason but its condition, that is the outcome, and nothing changes.
///
/// @param expected empty if the note must be absent
/// @param value    empty to remove the note
public record NoteEdit(String name, String expected, String value,
        List<Command.Plain> steps) implements Command {
    /// The limit for the text of a note. Most entries of the log write all notes to the tables again.
    public static final int CHARS_MAX = 16 * 1024;

    public NoteEdit {
        steps = List.copyOf(steps);
    }

    /// Changes only the note.
    public NoteEdit(String name, String expected, String value) {
        this(name, expected, value, List.of());
    }

    @Override
    public List<Bytes> keys() {
        return steps.isEmpty() ? List.of() : transaction().keys();
    }

    @Override
    public long bytes() {
        return transaction().bytes();
    }

    @Override
    public @Nullable Refusal check(Limits limits) {
        long chars = name.length() + (long) Math.max(expected.length(), value.length());
        if (chars > CHARS_MAX) return new Refusal.OverLimit("note", chars, CHARS_MAX, "characters");
        return steps.isEmpty() ? null : transaction().check(limits);
    }

    @Override
    public boolean onlyRemoves() {
        return transaction().onlyRemoves();
    }

    private Transaction transaction() {
        return new Transaction(List.of(), List.copyOf(steps));
    }
}
