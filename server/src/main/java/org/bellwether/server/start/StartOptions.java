package org.bellwether.server.start;

import java.nio.file.Path;
import java.util.List;
import org.bellwether.api.Address;

/// The options of a start, in one form for all spellings.
///
/// @param name     of a new node; empty if the cluster chooses one
/// @param contacts the HTTP addresses of `--join` or `--nodes`
/// @param place    of this node among the contacts; only with [Mode#BOOTSTRAP] and [Mode#LIST]
/// @param rejoins  `--rejoin`
/// @param restores `--restore-from`
public record StartOptions(Path dir, Mode mode, String name, List<Address> contacts, Place place,
        Proof proof, boolean rejoins, boolean restores) {

    /// The result of a start with an empty directory.
    public enum Mode {
        /// An error.
        RESUME,
        /// A cluster of its own: `--new`.
        NEW,
        /// A member of the contacts' cluster: `--join`.
        JOIN,
        /// The same, but the first contact creates the cluster if all are empty: `--bootstrap`.
        BOOTSTRAP,
        /// The same, but one contact may bring its data: `--nodes`.
        LIST
    }

    public enum Place {
        UNLISTED,
        /// The first contact, which creates the cluster.
        FIRST,
        /// Another contact, or a standby.
        OTHER
    }

    public StartOptions {
        contacts = List.copyOf(contacts);
    }

    /// Whether the contacts are known to be all nodes of this installation.
    public boolean listsAllNodes() {
        return mode == Mode.BOOTSTRAP || mode == Mode.LIST;
    }

    /// Whether the node joins again after its removal.
    public boolean mayReturn() {
        return rejoins || place != Place.UNLISTED;
    }

    /// Returns the node's name in a cluster that it creates.
    public String nameAsFirst() {
        return name.isEmpty() ? "n1" : name;
    }
}
