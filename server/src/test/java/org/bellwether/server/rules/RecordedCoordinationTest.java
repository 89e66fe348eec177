package org.bellwether.server.rules;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/// [RecordedLogTest] pins what a replica does with mutations. This test pins what the leader
/// answers. It also pins the bytes of commands, because the row of an idempotency key has their
/// digest, and a leader of a later release must recognize a repetition.
class RecordedCoordinationTest {
    @Test
    void eachRequestHasTheRecordedBytesAndOutcome() throws IOException {
        var recorded = Recording.read(CoordinationRecorder.ANSWERS).entries();
        var today = CoordinationRecorder.play().answers();

        for (int i = 0; i < Math.min(recorded.size(), today.size()); i++) {
            var expected = recorded.get(i);
            assertArrayEquals(expected.payload(), today.get(i).payload(), expected.source());
            assertEquals(expected.effects(), today.get(i).effects(), expected.source());
        }
        assertEquals(recorded.size(), today.size());
    }
}
