package org.bellwether.frontend.security;

import java.security.MessageDigest;
import org.bellwether.api.Bytes;

/// Allows new nodes to join.
///
/// @param id      by which an administrator revokes it
/// @param secret  SHA-256 of the secret part of the token, see [Secrets]
/// @param expires in milliseconds since 1970 by the cluster's time; 0 for never
/// @param once    whether it is for one node only
/// @param usedBy  the nonce of that node, which may ask again; empty until then
public record Invitation(String id, Bytes secret, long expires, boolean once, String usedBy) {
    public static final int MAX = 100;

    /// @param secret of the token
    public static Invitation of(String id, String secret, long expires, boolean once) {
        return new Invitation(id, Secrets.hash(secret), expires, once, "");
    }

    /// Whether this is the secret of the invitation. Compares in constant time.
    public boolean isSecret(String presented) {
        return MessageDigest.isEqual(secret.array(), Secrets.hash(presented).array());
    }

    public boolean isValidAt(long clusterMillis) {
        return expires == 0 || clusterMillis < expires;
    }

    /// Whether the node with this nonce may join.
    public boolean isFor(String nonce) {
        return !once || usedBy.isEmpty() || usedBy.equals(nonce);
    }

    /// Returns the invitation after this node has used it.
    public Invitation withUsedBy(String nonce) {
        return once ? new Invitation(id, secret, expires, true, nonce) : this;
    }

    /// Without the hash of the secret.
    @Override
    public String toString() {
        return "Invitation[id=" + id + ", expires=" + expires + "]";
    }
}
