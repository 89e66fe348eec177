package org.bellwether.node.state;

import org.bellwether.node.log.LogApplier;

/// What a node needs to find out that its tables are wrong, and to repair them.
///
/// @param quorum  finds the correct checksum
/// @param archive keeps the wrong tables
/// @param applier applies the log again behind the snapshot that replaces them
public record RepairParts(ChecksumQuorum quorum, WrongTablesArchive archive, LogApplier applier) {}
