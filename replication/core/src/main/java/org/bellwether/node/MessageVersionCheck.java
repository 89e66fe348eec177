package org.bellwether.node;

import java.util.function.IntSupplier;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.request.RulesVersion;
import org.bellwether.transport.PeerMessage;

/// Checks that a node sends no message that an older peer could not read. The nodes of most tests
/// share one binary, so they would read such a message without complaint.
final class MessageVersionCheck {
    private final InvariantChecks checks;
    private final IntSupplier appliedVersion;
    /// The cluster has reached this version. The applied one is lower while the node catches up or
    /// repairs its data, and the node still answers its peers then.
    private int provenVersion = RulesVersion.V1;

    MessageVersionCheck(InvariantChecks checks, IntSupplier appliedVersion) {
        this.checks = checks;
        this.appliedVersion = appliedVersion;
    }

    void received(PeerMessage message) {
        if (checks.areAllOn()) provenVersion = Math.max(provenVersion, message.firstVersion());
    }

    void sending(PeerMessage message) {
        if (!checks.areAllOn()) return;
        provenVersion = Math.max(provenVersion, appliedVersion.getAsInt());
        if (!message.isKnownIn(provenVersion)) {
            checks.fail("the message " + message.getClass().getSimpleName()
                    + " needs cluster version " + message.firstVersion()
                    + ", but was sent in version " + provenVersion);
        }
    }
}
