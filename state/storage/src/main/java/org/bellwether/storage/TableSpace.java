package org.bellwether.storage;

/// Estimates of the size of the tables, and of the free space on their disk.
///
/// @param copyBytes what a snapshot of the tables needs at most
/// @param fileBytes what deleting their files would free; for a placeholder, the files beside it
public record TableSpace(long copyBytes, long fileBytes, long freeBytes) {}
