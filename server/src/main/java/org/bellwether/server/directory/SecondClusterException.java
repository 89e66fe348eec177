package org.bellwether.server.directory;

import java.nio.file.Path;
import org.bellwether.server.transport.Claim;

/// This node has just created a cluster, but an older one has a member with its name and address.
public final class SecondClusterException extends Exception {
    private static final long serialVersionUID = 1L;

    private final transient Claim claim;

    public SecondClusterException(Path dir, Claim claim) {
        super(RecoveryAdvice.forSecondCluster(dir, claim));
        this.claim = claim;
    }

    Claim claim() {
        return claim;
    }
}
