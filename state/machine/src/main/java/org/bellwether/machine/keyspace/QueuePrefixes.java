package org.bellwether.machine.keyspace;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;

/// The settings that say which keys have redelivery, parsed.
///
/// @param coversAll the setting `redeliver-all`
/// @param prefixes  the setting `redeliver-prefixes`
/// @param excluded  the setting `redeliver-exclude`
public record QueuePrefixes(boolean coversAll, List<Bytes> prefixes, List<Bytes> excluded) {
    public static final QueuePrefixes NONE = of(Settings.DEFAULT);

    public static QueuePrefixes of(Settings settings) {
        return new QueuePrefixes(settings.isOn(Setting.REDELIVER_ALL),
                settings.list(Setting.REDELIVER_PREFIXES).stream().map(Bytes::utf8).toList(),
                settings.list(Setting.REDELIVER_EXCLUDE).stream().map(Bytes::utf8).toList());
    }

    /// Whether no key has redelivery.
    public boolean isOff() {
        return !coversAll && prefixes.isEmpty();
    }

    /// Whether a list or a sorted set with this key has redelivery.
    public boolean cover(Bytes key) {
        return (coversAll || startsWithAny(key, prefixes)) && !exclude(key);
    }

    /// Whether the operator has declared this key a queue by its prefix.
    public boolean name(Bytes key) {
        return startsWithAny(key, prefixes) && !exclude(key);
    }

    public boolean exclude(Bytes key) {
        return startsWithAny(key, excluded);
    }

    private static boolean startsWithAny(Bytes key, List<Bytes> candidates) {
        for (var prefix : candidates)
            if (key.startsWith(prefix)) return true;
        return false;
    }
}
