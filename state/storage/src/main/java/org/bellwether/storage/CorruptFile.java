package org.bellwether.storage;

/// A file of the tables that is corrupt on the disk.
///
/// @param reason        for operators; it names the file
/// @param isRewritable whether the next [flush][SnapshotStorage#flush] replaces it from memory
public record CorruptFile(String reason, boolean isRewritable) {}
