package org.bellwether.lua.value;

/// An error that this interpreter or its host has raised, and that the original would not have.
///
/// @param message as the script gets it
public record Deviation(Kind kind, String message) {
    public enum Kind {
        /// The calls are nested too deeply.
        STACK_OVERFLOW, UNSUPPORTED
    }

    /// Whether a later error of the same run passes this one on. A script that has caught an error has only its message, and
    /// `error` puts a position in front of that.
    public boolean isPartOf(String laterMessage) {
        return laterMessage.contains(message);
    }
}
