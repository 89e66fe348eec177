package org.bellwether.transport;

/// The position of a waiting call among all others. The first leader that hears of the call sets it, and later leaders keep it.
///
/// @param nanos when the call began, counted from the start of that leader's term
public record WaitPlace(long term, long nanos) implements Comparable<WaitPlace> {
    @Override
    public int compareTo(WaitPlace other) {
        return term != other.term
                ? Long.compare(term, other.term)
                : Long.compare(nanos, other.nanos);
    }
}
