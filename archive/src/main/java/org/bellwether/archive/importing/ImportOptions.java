package org.bellwether.archive.importing;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Bytes;
import org.bellwether.archive.resp.Endpoint;

/// How an import runs.
///
/// @param cluster  the Redis ports of its nodes
/// @param excluded patterns of keys that are left out
/// @param flushes  whether the cluster's keys may be deleted first
/// @param scans    whether the source is scanned, although it may allow `PSYNC`
/// @param spool    the directory for what has arrived and is not written yet
public record ImportOptions(List<Endpoint> cluster, List<Bytes> excluded, boolean flushes,
        boolean scans, Path spool) {}
