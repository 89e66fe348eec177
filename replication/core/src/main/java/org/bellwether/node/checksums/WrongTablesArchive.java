package org.bellwether.node.checksums;

import java.io.IOException;
import org.bellwether.storage.View;
import org.bellwether.transport.SnapshotHead;

/// Keeps tables that turned out to be wrong, so that developers can find the cause. Called on the
/// background thread.
@FunctionalInterface
public interface WrongTablesArchive {
    /// @return where operators find them
    /// @throws IOException if they cannot be kept; the repair continues anyway
    String keep(View tables, SnapshotHead head) throws IOException;
}
