/// The members of the cluster, their condition, and the duties of the leader.
@NullMarked
package org.bellwether.node.membership;

import org.jspecify.annotations.NullMarked;
