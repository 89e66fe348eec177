package org.bellwether.node.queues;

import java.util.ArrayList;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.machine.keyspace.ChangedKeyspace.Location;

/// Names the keys on which the workers of BullMQ and Laravel block in place of their queues.
final class WakeUpKeys {
    private static final List<Suffixes> SUFFIXES = List.of(new Suffixes(":wait", ":marker"),
            new Suffixes(":prioritized", ":marker"), new Suffixes(":delayed", ":marker"),
            new Suffixes("", ":notify"), new Suffixes(":delayed", ":notify"),
            new Suffixes(":reserved", ":notify"));

    private record Suffixes(String ofQueue, String ofWakeUpKey) {}

    private WakeUpKeys() {}

    /// Returns the keys that would wake the workers of this queue.
    static List<Location> of(Location queue) {
        var name = queue.key().toUtf8();
        var keys = new ArrayList<Location>();
        for (var each : SUFFIXES) {
            if (!name.endsWith(each.ofQueue)) continue;
            var stem = name.substring(0, name.length() - each.ofQueue.length());
            keys.add(new Location(queue.database(), Bytes.utf8(stem + each.ofWakeUpKey)));
        }
        return keys;
    }
}
