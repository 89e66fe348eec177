package org.bellwether.lua.value;

/// A place in a chunk from which other code is called. Error messages describe it.
public interface CodeLocation {
    int line();

    /// Returns the name by which the place refers to the called function, or `?`.
    String calleeName();

    /// Returns true for a call such as `text:rep(2)`, whose first argument is not numbered.
    boolean isMethodCall();
}
