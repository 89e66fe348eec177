package org.bellwether.node;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.bellwether.node.loop.BrokenInvariantException;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.request.RulesVersion;
import org.bellwether.transport.PeerMessage;
import org.junit.jupiter.api.Test;

class MessageVersionCheckTest {
    private final MessageVersionCheck versions = new MessageVersionCheck(
            new InvariantChecks(true, _ -> {}), () -> RulesVersion.V5);

    @Test
    void fieldOfALaterVersionFailsTheCheck() {
        versions.sending(new PeerMessage.WaitRequests(1, 0, true, List.of(), 0));
        var withTerm = new PeerMessage.WaitRequests(1, 0, true, List.of(), 3);
        assertThrows(BrokenInvariantException.class, () -> versions.sending(withTerm));
    }

    @Test
    void nodeThatIsBehindMayAnswerInTheVersionOfItsPeer() {
        var pong = new PeerMessage.Pong(1, PeerMessage.Vitals.NONE);
        assertThrows(BrokenInvariantException.class, () -> versions.sending(pong));
        versions.received(new PeerMessage.Ping(1));
        versions.sending(pong);
    }
}
