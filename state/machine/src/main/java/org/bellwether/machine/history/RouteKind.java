package org.bellwether.machine.history;

import java.util.List;

/// Says which history a new route leads to.
public enum RouteKind {
    /// A history of its own. For a route that is on trial, it ends the trial.
    OWN,
    /// The history of the prefixes that are too many for one each.
    COMMON,
    /// The history of the shortened prefixes, which also select keys that no request has named.
    WIDENED,
    /// A history of its own, which may end unless a later request confirms it.
    TRIAL,
    /// A history of its own in one of the places for watches. For a route that has one, it renews it.
    WATCHED;

    /// The position of each is its code in the log.
    public static final List<RouteKind> CODES = List.of(OWN, COMMON, WIDENED, TRIAL, WATCHED);
}
