package org.bellwether.fields;

import java.util.List;
import org.bellwether.testing.RemoteSamples;
import org.bellwether.tests.fuzz.FuzzTarget;

/// A reply to the Java client, with the node's state and the outcomes.
public final class RemoteReplyTarget implements FuzzTarget {
    @Override
    public List<byte[]> examples() {
        return RemoteSamples.outcomes().stream()
                .map(outcome -> new RemoteReply(RemoteSamples.state(), List.of(outcome)).encode())
                .toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        try {
            var _ = RemoteReply.decode(input);
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }
}
