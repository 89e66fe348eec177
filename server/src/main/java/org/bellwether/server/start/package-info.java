/// Decides what a node does at its start. [org.bellwether.server.start.StartDecision] has the rules,
/// and [org.bellwether.server.start.NodeStart] follows them until the node runs.
@NullMarked
package org.bellwether.server.start;

import org.jspecify.annotations.NullMarked;
