package org.bellwether.node.context;

import org.bellwether.machine.Machine;
import org.bellwether.storage.Storage;

/// This node's copy of the replicated state: the state machine, and the tables in which it keeps
/// its rows.
public record LocalState(Machine machine, Storage storage) {}
