package org.bellwether.machine.keyspace;

import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.api.Setting;
import org.bellwether.api.Settings;

/// The setting `redeliver-prefixes`, parsed.
public record QueuePrefixes(List<Bytes> prefixes) {
    public static QueuePrefixes of(Settings settings) {
        return new QueuePrefixes(
                settings.list(Setting.REDELIVER_PREFIXES).stream().map(Bytes::utf8).toList());
    }

    /// Whether a list with this key has redelivery.
    public boolean cover(Bytes key) {
        for (var prefix : prefixes)
            if (key.startsWith(prefix)) return true;
        return false;
    }
}
