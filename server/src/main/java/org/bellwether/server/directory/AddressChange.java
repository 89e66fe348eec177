package org.bellwether.server.directory;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Member;
import org.jspecify.annotations.Nullable;

/// A start at another peer address than the node's log lists. Either the node has moved, or its
/// data directory is a copy.
///
/// @param members  those in the log, with this node at its former address
/// @param copyNote the file that says that an earlier start has found the original running; null if
///                 there is none
public record AddressChange(Member from, Member to, List<Member> members,
        @Nullable Path copyNote) {}
