package org.bellwether.machine.call;

import org.bellwether.api.Bytes;
import org.bellwether.machine.scope.CommandScope;
import org.bellwether.machine.tree.Tree;
import org.bellwether.machine.tree.TreeCursor;

/// Gives redelivery the members of sorted sets, in the form of [TakenElements#elements].
public interface SortedSetLayout {
    /// Returns the position from which the tree has one element for each member.
    long firstMemberIn(Tree set);

    long sizeOf(CommandScope scope, Bytes key);

    byte[] memberAt(TreeCursor cursor);

    /// Adds a result of [#memberAt] like `ZADD NX`, and returns whether the set has lacked it.
    boolean addIfMissing(CommandScope scope, Bytes key, byte[] kept);
}
