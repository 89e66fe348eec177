package org.bellwether.simulation.world;

/// Describes a throwable, with the first lines of its stack trace.
public final class FailureText {
    private static final int LINES_MAX = 12;

    private FailureText() {}

    public static String describe(Throwable failure) {
        var text = new StringBuilder(failure.toString());
        int lines = 0;
        for (var frame : failure.getStackTrace()) {
            if (lines++ == LINES_MAX) break;
            text.append("\n    at ").append(frame);
        }
        if (failure.getCause() != null)
            text.append("\n  caused by ").append(describe(failure.getCause()));
        return text.toString();
    }
}
