package org.bellwether.server.start;

/// How a starting node proves itself to other nodes.
public enum Proof {
    /// The options are those of an open cluster.
    NONE,
    /// The options ask for a secure cluster, but have no secret of one that exists.
    MISSING,
    /// A join token. It proves that a cluster exists, but permits no other request than a join.
    TOKEN,
    /// The key of the CA, which is also the secret of `--nodes`.
    CA_KEY,
    /// The files in the node's data directory; nothing if its cluster is open.
    OWN
}
