package org.bellwether.storage;

/// What the tables take on their disk, and what is left there. All are estimates.
///
/// @param copyBytes what a snapshot of the tables needs at most
/// @param fileBytes what deleting their files would free; for a placeholder, the files beside it
public record TableSpace(long copyBytes, long fileBytes, long freeBytes) {}
