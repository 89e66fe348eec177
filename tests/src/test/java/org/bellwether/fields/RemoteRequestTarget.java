package org.bellwether.fields;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.bellwether.api.Ack;
import org.bellwether.api.Consistency;
import org.bellwether.api.Read;
import org.bellwether.api.StoreRequest;
import org.bellwether.testing.RemoteSamples;
import org.bellwether.tests.fuzz.FuzzTarget;

/// A request of the Java client, with the commands and reads in it.
public final class RemoteRequestTarget implements FuzzTarget {
    private static final CallResolver NO_REDIS_COMMANDS = _ -> {
        throw new IllegalArgumentException("a command of Redis");
    };

    @Override
    public List<byte[]> examples() {
        var calls = new ArrayList<RemoteCall>();
        for (var command : RemoteSamples.commands())
            calls.add(RemoteSamples.call(command, Ack.QUORUM, new RemoteCall.Numbering(1, 2, 3)));
        for (var read : RemoteSamples.reads())
            calls.add(RemoteSamples.call(read, Consistency.LOCAL, 1));
        for (var consistency : RemoteSamples.consistencies())
            calls.add(RemoteSamples.call(new Read.Size(), consistency, 1));
        return calls.stream().map(call -> new RemoteRequest(RemoteSamples.state().cluster(),
                new UUID(3, 4), List.of(call)).encode()).toList();
    }

    @Override
    public boolean accepts(byte[] input) {
        try {
            for (var call : RemoteRequest.decode(input).calls()) {
                var in = new FieldReader(call.encoded());
                StoreRequest _ = switch (call) {
                    case RemoteCall.OfRead _ -> ReadCodec.decode(in, NO_REDIS_COMMANDS);
                    case RemoteCall.OfWrite _ -> CommandCodec.decode(in, NO_REDIS_COMMANDS);
                };
            }
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }
}
