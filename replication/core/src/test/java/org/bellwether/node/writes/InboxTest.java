package org.bellwether.node.writes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.bellwether.api.Ack;
import org.bellwether.api.Bytes;
import org.bellwether.api.Command;
import org.bellwether.api.Limits;
import org.bellwether.machine.call.NoCalls;
import org.bellwether.node.loop.InvariantChecks;
import org.bellwether.node.requests.PendingWrite;
import org.bellwether.node.requests.RequestId;
import org.bellwether.node.requests.Write;
import org.bellwether.transport.Addressee;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static PendingWrite write(Addressee addressee) {
        var put = new Command.Put(Bytes.utf8("key"), Bytes.EMPTY);
        return new PendingWrite(RequestId.Local.WRITE, new Write(put, NoCalls.TABLE), Ack.QUORUM,
                addressee, 0, _ -> {
                });
    }

    /// A former leader refuses the last writes at once, and the log decides the earlier ones later.
    @Test
    void repeatedWritesReturnToTheirPlaces_inWhateverOrderTheyComeBack() {
        var inbox = new Inbox(Limits.DEFAULT, new InvariantChecks(true, Assertions::fail));
        var own = Addressee.Unsent.UNSENT;
        var writes = List.of(write(own), write(own), write(own), write(Addressee.leaderOf(1)),
                write(own));
        writes.forEach(inbox::add);
        assertEquals(writes.subList(0, 4), inbox.take(4, Long.MAX_VALUE));
        inbox.repeat(writes.get(2));
        inbox.putFirst(List.of(writes.get(3)));
        inbox.repeat(writes.get(0));
        inbox.repeat(writes.get(1));
        assertEquals(writes.stream().map(write -> write.command).toList(),
                inbox.takeAll().stream().map(write -> write.command).toList());
    }
}
