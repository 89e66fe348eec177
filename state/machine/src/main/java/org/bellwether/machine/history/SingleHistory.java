package org.bellwether.machine.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.KeyRange;
import org.bellwether.api.Revision;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;
import org.bellwether.fields.FieldReader;
import org.bellwether.fields.FieldWriter;
import org.bellwether.machine.history.HistoryRoutes.Route;

/// The frozen rules of version 5: all recorded keys share one history, which is a part of the
/// catalog's row.
public final class SingleHistory {
    /// One more request begins the history of all keys.
    private static final int PREFIXES_MAX = 32;

    private SingleHistory() {}

    public static Histories of(HistoryRoutes routes, HistoryExtent extent) {
        return routes.isEmpty() && extent.equals(HistoryExtent.NONE)
                ? Histories.NONE
                : new Histories(routes,
                        HistoryExtents.NONE.with(Histories.SINGLE, extent), null, 0);
    }

    private static Route route(Bytes prefix, Revision since) {
        return new Route(KeySelector.withPrefix(prefix), Histories.SINGLE, since);
    }

    public static Histories read(FieldReader in) {
        var routes = in.list(Long.BYTES, "prefixes", () -> route(in.bytes(), in.revision()));
        return of(routes.isEmpty() ? HistoryRoutes.NONE : new HistoryRoutes(routes),
                HistoryExtent.read(in));
    }

    public static void write(Histories history, FieldWriter out) {
        out.i32(history.routes().stored().size());
        for (var route : history.routes().stored())
            out.bytes(route.keys().prefix()).i64(route.since().number());
        history.extent(Histories.SINGLE).write(out);
    }

    /// Returns the prefix whose history begins for a range.
    ///
    /// @param allowed the prefix of the range that the settings name; empty if they allow all
    public static Bytes prefixFor(Histories history, KeyRange range, Bytes allowed) {
        return !allowed.isEmpty() || history.routes().stored().size() >= PREFIXES_MAX
                ? allowed
                : KeySelector.segmentOf(range.prefix());
    }

    public static Histories beginning(Histories history, Bytes prefix, Revision now) {
        if (history.records(prefix)) return history;
        var routes = new ArrayList<>(history.routes().stored());
        routes.add(route(prefix, now));
        return of(new HistoryRoutes(routes), history.extent(Histories.SINGLE));
    }

    /// Returns the history under other settings. A prefix that is too wide for them narrows.
    public static Histories under(Histories history, Settings settings, Revision now) {
        var mode = settings.get(Setting.HISTORY);
        var extent = history.extent(Histories.SINGLE);
        if (mode.equals("off"))
            return history.routes().isEmpty()
                    ? history
                    : of(HistoryRoutes.NONE, extent.losing(now));
        var allowed = Histories.allowedBy(settings);
        var narrowed = new LinkedHashMap<Bytes, Route>();
        for (var each : history.routes().stored()) {
            var kept = each.keys().prefix();
            for (var prefix : allowed) {
                var longer = kept.startsWith(prefix) ? kept : prefix;
                if (longer.startsWith(kept))
                    narrowed.putIfAbsent(longer, route(longer, each.since()));
            }
        }
        var routes = List.copyOf(narrowed.values());
        var next = routes.equals(history.routes().stored())
                ? history
                : of(new HistoryRoutes(routes), extent);
        if (mode.equals("on")) {
            for (var prefix : allowed)
                next = beginning(next, prefix, now);
        }
        return next;
    }
}
