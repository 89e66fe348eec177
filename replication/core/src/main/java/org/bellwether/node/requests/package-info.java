/// Reads and writes that wait for their outcomes. A [PendingCall] holds the caller, and answers it
/// once. [SentRequests] holds those that have left for a leader, and decides what became of them.
///
/// The description of the package `node.writes` explains why a write runs exactly once.
@NullMarked
package org.bellwether.node.requests;

import org.jspecify.annotations.NullMarked;
