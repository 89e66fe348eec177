package org.bellwether.simulation.collections;

/// The bounds of the cluster's date during one request. They decide which fields of a hash have expired.
///
/// @param reachedMillis the date was at least this all the time, so fields with such a date have expired
/// @param latestMillis  the date has never been later, so fields with a later date have not expired
public record DateRange(long reachedMillis, long latestMillis) {
    static final DateRange ANY = new DateRange(0, Long.MAX_VALUE);
}
