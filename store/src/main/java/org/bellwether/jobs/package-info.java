/// The facts about job queues that the front end, the node and the state machine share: the known
/// libraries, the pops that have redelivery, and the contract for reporting deliveries. The package
/// `node.redelivery` explains how they work together.
@NullMarked
package org.bellwether.jobs;

import org.jspecify.annotations.NullMarked;
