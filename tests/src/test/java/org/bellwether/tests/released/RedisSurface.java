package org.bellwether.tests.released;

import java.util.SortedSet;
import java.util.TreeSet;
import org.bellwether.resp.commands.AllCommands;

/// The Redis commands and subcommands that Bellwether serves.
final class RedisSurface {
    private RedisSurface() {}

    static SortedSet<String> lines() {
        var lines = new TreeSet<String>();
        for (var command : AllCommands.table().list()) {
            lines.add(command.name());
            for (var each : command.subcommands().list())
                lines.add(each.name());
        }
        return lines;
    }
}
