package org.bellwether.storage;

import java.io.IOException;

import org.bellwether.disk.Disk;

/// An empty file that tells a start why the tables are missing. Without it, they count as corrupt.
public final class DropMark {
    public static final String NAME = "dropped";
    /// The corruption that a node reports at its start after a drop.
    public static final TableCorruption CORRUPTION = new TableCorruption(
            TableCorruption.Severity.UNUSABLE,
            "this node has deleted its outdated data for lack of space");

    private DropMark() {}

    public static void write(Disk disk) throws IOException {
        try {
            disk.replace(NAME, _ -> {});
        } catch (Disk.DiskFullException full) {
            // The next start replaces the tables all the same.
        }
    }

    /// Called once new tables are durable.
    public static void delete(Disk disk) throws IOException {
        if (disk.names().contains(NAME)) disk.delete(NAME);
    }
}
