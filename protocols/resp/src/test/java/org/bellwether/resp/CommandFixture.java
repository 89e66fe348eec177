package org.bellwether.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;

/// Sends commands to a node and checks their replies.
abstract class CommandFixture extends NodeFixture {
    void expect(Object reply, String line) throws Exception {
        assertEquals(reply, client.say(line), line);
    }

    void loseLeadership() throws Exception {
        node.cluster(it -> it.leads = false);
    }

    String text(String line) throws Exception {
        return (String) client.say(line);
    }
}
