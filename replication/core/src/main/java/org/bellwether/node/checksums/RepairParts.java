package org.bellwether.node.checksums;

import org.bellwether.node.log.LogApplier;

/// The collaborators with which a node detects and repairs wrong tables.
///
/// @param quorum  finds the correct checksum
/// @param archive keeps the wrong tables
/// @param applier applies the log again behind the snapshot that replaces them
public record RepairParts(ChecksumQuorum quorum, WrongTablesArchive archive, LogApplier applier) {}
