/// Connects a Java application to a cluster. Start at [Bellwether].
///
/// Inside, each read or write is an `OpenCall`, which waits in a `CallLane`. The lane sends the waiting
/// calls in one request to the node that `KnownNodes` chooses, and takes back those that must be sent
/// again. `ClusterWatch` probes the nodes, and ends the requests to one that hangs.
@NullMarked
package org.bellwether.client;

import org.jspecify.annotations.NullMarked;
