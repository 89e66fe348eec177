package org.bellwether.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.bellwether.disk.Disk;

/// Finds out to which node a corrupt log belongs. Each of its files names that node.
public final class LogOwners {
    private LogOwners() {}

    /// Returns the identities in all headers that pass their checksums. Changes nothing.
    ///
    /// @throws IOException if a header is intact but of a newer format
    public static Set<Identity> in(Disk disk) throws IOException {
        var owners = new HashSet<Identity>();
        for (var name : disk.names()) {
            if (name.equals(BallotFile.NAME)) {
                add(owners, disk, name, BallotSlot.MAGIC, 0);
                add(owners, disk, name, BallotSlot.MAGIC, BallotFile.SLOT_DISTANCE);
            } else if (name.equals(LogBase.NAME)) {
                add(owners, disk, name, LogBase.MAGIC, 0);
            } else if (SegmentHeader.isName(name)) {
                add(owners, disk, name, SegmentHeader.MAGIC, 0);
            }
        }
        return owners;
    }

    private static void add(Set<Identity> owners, Disk disk, String name, int magic, long at)
            throws IOException {
        var header = ByteBuffer.allocate(FileHeader.BYTES_MAX);
        try (var file = disk.open(name)) {
            file.read(header, at);
        }
        int version = FileHeader.version(header.flip(), magic);
        if (version == 0) return;
        int newest = magic == BallotSlot.MAGIC ? BallotSlot.VERSION_WITH_GAPS : FileHeader.VERSION;
        if (version < 0 || version > newest) {
            throw new IOException(name + " has format version " + version
                    + "; this binary reads up to version " + newest);
        }
        owners.add(FileHeader.identity(header));
    }
}
