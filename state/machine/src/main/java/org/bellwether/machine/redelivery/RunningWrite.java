package org.bellwether.machine.redelivery;

import org.bellwether.api.Command;
import org.bellwether.api.Outcome;
import org.bellwether.machine.call.CallRunner;
import org.bellwether.machine.keyspace.ChangedKeyspace;
import org.bellwether.machine.mutation.KeyMutator;

/// The executor of the write that redelivery follows. Its changes become part of that write.
public interface RunningWrite {
    ChangedKeyspace keyspace();

    CallRunner calls();

    KeyMutator keys();

    Outcome perform(Command.Plain command);
}
