package org.bellwether.api;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A requirement on a key's current state. If it does not hold when the command is applied, the command is refused.
public sealed interface Condition {
    /// See [Always].
    Condition ALWAYS = new Always();
    /// See [Absent].
    Condition ABSENT = new Absent();
    /// See [Vacant].
    Condition VACANT = new Vacant();
    /// See [Exists].
    Condition EXISTS = new Exists();

    /// Whether a key meets a condition. A default method could deadlock the initialization of the constants above.
    ///
    /// @param current null if the key is absent
    static boolean holds(Condition condition, @Nullable Versioned current) {
        return switch (condition) {
            case Always _ -> true;
            case Absent _, Vacant _ -> current == null;
            case Exists _ -> current != null;
            case At(var modified) -> current != null && current.modified().equals(modified);
            case ValueIs(var value) -> current != null && current.value().equals(value);
            case ValueIsNot(var value) -> current == null || !current.value().equals(value);
        };
    }

    /// No condition.
    record Always() implements Condition {}

    /// The key does not exist (HTTP's `If-None-Match: *`, Redis's `NX`).
    record Absent() implements Condition {}

    /// Like [Absent], but a refusal leaves out the bytes of the key's value, which can be long.
    record Vacant() implements Condition {}

    /// The key exists, at any revision (HTTP's `If-Match: *`, Redis's `XX`).
    record Exists() implements Condition {}

    /// The key exists and was last modified at exactly this revision (HTTP's `If-Match: "17"`).
    record At(Revision modified) implements Condition {
        public At {
            Objects.requireNonNull(modified, "modified");
        }
    }

    /// The key exists and has exactly this value (Redis's `IFEQ`).
    record ValueIs(Bytes value) implements Condition {
        public ValueIs {
            Objects.requireNonNull(value, "value");
        }
    }

    /// The key has a different value, or does not exist (Redis's `IFNE`).
    record ValueIsNot(Bytes value) implements Condition {
        public ValueIsNot {
            Objects.requireNonNull(value, "value");
        }
    }
}
