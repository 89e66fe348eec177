package org.bellwether.daemon.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.bellwether.api.Address;
import org.bellwether.client.connection.ClientTls;
import org.bellwether.daemon.terminal.Exit;
import org.bellwether.daemon.terminal.Failure;
import org.junit.jupiter.api.Test;

class AuthenticatedHttpTest {
    /// `bell` finds such credentials by itself if a secure node with the same port runs on this machine.
    @Test
    void aMalformedAddressIsAUsageErrorWithCredentialsToo() {
        var http = new AuthenticatedHttp(
                Credentials.withoutLogin(ClientTls.recognising("0".repeat(64)))
                        .allowing(Credentials.Plaintext.ON_LOOPBACK),
                Duration.ofSeconds(30));
        var failure = assertThrows(Failure.class, () -> http.send(Address.parse("[:1]:7401"), "/",
                HttpRequest.newBuilder(), HttpResponse.BodyHandlers.discarding()));
        assertEquals(Exit.USAGE, failure.exitCode());
    }
}
