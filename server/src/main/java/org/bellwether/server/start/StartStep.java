package org.bellwether.server.start;

import java.util.List;
import org.bellwether.api.Address;

/// The next step of a starting node. Only [Resume] and [Refuse] end the start.
public sealed interface StartStep {
    /// Run the node in the directory.
    record Resume() implements StartStep {}

    /// Create an empty cluster.
    record Create() implements StartStep {}

    /// Create a cluster from a backup.
    record Restore() implements StartStep {}

    /// Ask a cluster to add a new node. This changes no data.
    record Join(List<Address> contacts, Proof proof) implements StartStep {}

    /// Put the node that the cluster has added into the directory.
    record Replace(Answer.Admitted admission, OldData oldData) implements StartStep {}

    /// Pause, and then begin again.
    record Wait(String reason) implements StartStep {}

    /// Exit.
    record Refuse(String reason, Cause cause) implements StartStep {
        Refuse(String reason) {
            this(reason, Cause.USAGE);
        }

        /// A supervisor tells them apart by the exit code.
        public enum Cause {
            USAGE, CONFLICT, REMOVAL
        }
    }

    /// Find out whether a cluster dials this node's peer address.
    record Listen() implements StartStep {}

    /// Get the state of each contact, with each proof.
    record Ask(List<Address> contacts, List<Proof> proofs) implements StartStep {}

    /// Find out whether all other listed nodes are empty, and reserve them.
    record Survey() implements StartStep {}

    /// Look at the files of Redis.
    ///
    /// @param mayImport whether they may become a new cluster
    record Prepare(boolean mayImport) implements StartStep {}

    /// The handling of the directory's old content.
    enum OldData {
        NONE, DELETE, SET_ASIDE
    }
}
